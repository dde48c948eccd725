package dev.quoin.exam;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Loopback ports that stay free until a member opens them. They lie below the ephemeral range, in blocks that a JVM claims by
 * listening on the first port. {@code quoin-junit} cuts the same blocks.
 */
final class FreePorts {
    private static final int LOWEST = 10_000;
    private static final int HIGHEST = 32_768;
    private static final int BLOCK_PORTS = 64;
    private static final int ATTEMPTS_MAX = 1_000;

    /** Open until the JVM ends. */
    private static final List<ServerSocket> CLAIMS = new ArrayList<>();

    private static int next;
    private static int end;

    private FreePorts() {}

    static synchronized URI url() {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            try {
                if (next == end) {
                    claimBlock();
                }
                int port = next++;
                listen(port).close();
                return URI.create("http://127.0.0.1:" + port);
            } catch (IOException taken) {
                // Try the next one.
            }
        }
        throw new IllegalStateException("no free port between " + LOWEST + " and " + HIGHEST);
    }

    private static void claimBlock() throws IOException {
        int first = LOWEST + ThreadLocalRandom.current().nextInt((HIGHEST - LOWEST) / BLOCK_PORTS) * BLOCK_PORTS;
        CLAIMS.add(listen(first));
        next = first + 1;
        end = first + BLOCK_PORTS;
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}
