package dev.quoin.itests.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Members that test classes share, one for each set of flags. Classes run at the same time, so each keeps to keys of its own, and
 * none closes, restarts or reconfigures a member. They end with the JVM.
 */
public final class SharedServers {
    private static final Map<List<String>, Server> RUNNING = new HashMap<>();

    private SharedServers() {}

    /** A healthy Quoin member at the level of the system's etcd. */
    public static synchronized Server quoin(String... flags) throws IOException {
        Server server = RUNNING.get(List.of(flags));
        if (server == null) {
            Server started = Server.start(Server.Kind.QUOIN, Files.createTempDirectory("shared-member-"), flags);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> remove(started)));
            RUNNING.put(List.of(flags), started);
            return started;
        }
        return server;
    }

    private static void remove(Server server) {
        server.close();
        try {
            server.wipe();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
