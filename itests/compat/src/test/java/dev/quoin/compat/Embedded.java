package dev.quoin.compat;

import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Path;

/** As {@code Server.startEmbedded}, but also with {@code -Dfull}: for the long tests to which a process of Quoin would add nothing. */
public final class Embedded {
    private Embedded() {}

    public static Server start(Server.Kind kind, Path data, String... flags) throws IOException {
        return start(kind, Release.INSTALLED, data, flags);
    }

    public static Server start(Server.Kind kind, Release release, Path data, String... flags) throws IOException {
        return Server.of(kind, data).alwaysEmbedded().at(release).flags(flags).start();
    }
}
