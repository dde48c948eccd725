package dev.quoin.itests.support;

import java.io.IOException;
import java.nio.file.Path;

/** The commands of the distribution's {@code etcdutl}, called in this JVM; see {@link Tools}. */
public final class Etcdutl {

    private Etcdutl() {}

    /** Makes the directory of a stopped member one for an etcd of a version; what it printed, and how it ended. */
    public static Output writeBack(Path dataDirectory, String targetVersion) throws IOException {
        return run("write-back", "--data-dir=" + dataDirectory, "--target-version=" + targetVersion);
    }

    /** Runs a command; what it printed, and how it ended. */
    public static Output run(String... arguments) throws IOException {
        return Tools.etcdutl(arguments);
    }
}
