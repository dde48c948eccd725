package dev.quoin.compat.cluster;

import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Starts clusters as {@link Cluster#start} does, but without links, so that Quoin's members can run in the test's JVM. */
final class EmbeddedClusters {
    private EmbeddedClusters() {}

    static Cluster start(Path directory, List<Server.Kind> kinds, String... flags) throws IOException {
        return startWithProcess("", directory, kinds, flags);
    }

    /** The member of this name is a process, so that it can be killed or traced. */
    static Cluster startWithProcess(String name, Path directory, List<Server.Kind> kinds, String... flags)
            throws IOException {
        return Cluster.of(directory, kinds, member -> {
                    member.at(Release.INSTALLED)
                            .flags("--strict-reconfig-check=false")
                            .flags(flags);
                    if (!member.name().equals(name)) {
                        member.alwaysEmbedded();
                    }
                })
                .start();
    }
}
