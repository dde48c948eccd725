package dev.quoin.os;

import java.io.IOException;
import java.nio.file.Files;

/**
 * Divides the limit on open files. The store and each kind of connection have descriptors that nothing else can take, and all
 * connections share the rest.
 *
 * @param total the number of descriptors that the process may have open
 * @param processors the number of processors, each of which has an event loop
 */
public record OpenFileLimits(long total, int processors) {

    private static final int EVENT_LOOP_FILES = 2;

    /** A member with the default features has about 100 open, of which 70 are jars. */
    private static final int OTHER_FILES_MIN = 108;

    private static final int PEERS_MIN = 10;
    private static final int METRICS_MIN = 2;

    /** A defragmentation or a switch of the engine has two stores open. */
    private static final int STORES = 2;

    /** Returns the limits of this process. On a system that does not tell its limit, each share has its maximum. */
    public static OpenFileLimits ofProcess() {
        return new OpenFileLimits(processLimit(), Runtime.getRuntime().availableProcessors());
    }

    private static long processLimit() {
        try {
            return Files.readAllLines(SystemFiles.proc("self/limits")).stream()
                    .filter(line -> line.startsWith("Max open files"))
                    .mapToLong(line -> Long.parseLong(line.split(" +", -1)[3]))
                    .findFirst()
                    .orElse(Integer.MAX_VALUE);
        } catch (IOException | NumberFormatException unknown) {
            return Integer.MAX_VALUE;
        }
    }

    /** Returns how many data files one store may keep open. */
    public int storeFiles() {
        return share(50, 10, 1_500);
    }

    public int reservedForPeers() {
        return (int) Math.min(share(64, 48, 256), PEERS_MIN + margin() / 3);
    }

    public int reservedForMetrics() {
        return (int) Math.min(share(256, 8, 64), METRICS_MIN + margin() / 12);
    }

    public int reservedForClients() {
        return share(4, 1, Integer.MAX_VALUE / 2);
    }

    /** Returns what the other shares leave for connections of any kind. Below a total of about 200 they do not all fit. */
    public int sharedConnections() {
        long reserved = (long) reservedForPeers() + reservedForMetrics() + reservedForClients();
        long left = total - otherFiles() - (long) STORES * storeFiles() - reserved;
        return (int) Math.max(0, Math.min(Integer.MAX_VALUE / 2, left));
    }

    /** For jars, event loops, the WAL, snapshots, and the connections that the member opens. */
    private int otherFiles() {
        return (int) Math.min(share(64, 152, 512), OTHER_FILES_MIN + margin() / 2) + EVENT_LOOP_FILES * processors;
    }

    /** What the reserves may have beyond their minimums, so that clients keep three quarters of a low limit. */
    private long margin() {
        int needed = OTHER_FILES_MIN + EVENT_LOOP_FILES * processors + STORES * storeFiles() + PEERS_MIN + METRICS_MIN;
        return Math.max(0, total / 4 - needed);
    }

    private int share(int divisor, int min, int max) {
        return (int) Math.max(min, Math.min(max, total / divisor));
    }
}
