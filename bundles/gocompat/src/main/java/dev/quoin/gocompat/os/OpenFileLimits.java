package dev.quoin.gocompat.os;

import java.io.IOException;
import java.nio.file.Files;

/**
 * Divides the limit on open files among the store and the kinds of connections, so that none can take another's descriptors.
 *
 * @param total the number of descriptors that the process may have open
 */
public record OpenFileLimits(long total) {

    /** For jars, selectors, the WAL, snapshots, and the connections that the member opens. */
    private static final int OTHER_FILES = 192;

    /** A defragmentation or a switch of the engine has two stores open. */
    private static final int STORES = 2;

    /** Returns the limits of this process. On a system that does not tell its limit, each share has its maximum. */
    public static OpenFileLimits ofProcess() {
        try {
            return new OpenFileLimits(Files.readAllLines(SystemFiles.proc("self/limits")).stream()
                    .filter(line -> line.startsWith("Max open files"))
                    .mapToLong(line -> Long.parseLong(line.split(" +", -1)[3]))
                    .findFirst()
                    .orElse(Integer.MAX_VALUE));
        } catch (IOException | NumberFormatException unknown) {
            return new OpenFileLimits(Integer.MAX_VALUE);
        }
    }

    /** Returns how many data files one store may keep open. */
    public int storeFiles() {
        return share(32, 20, 2_048);
    }

    public int peerConnections() {
        return share(8, 64, 1_024);
    }

    public int metricsConnections() {
        return share(64, 16, 1_024);
    }

    /** Returns what the other shares leave. Below a total of about 400 they do not all fit, and clients still get a quarter. */
    public int clientConnections() {
        long left = total - OTHER_FILES - (long) STORES * storeFiles() - peerConnections() - metricsConnections();
        return (int) Math.min(Integer.MAX_VALUE, Math.max(total / 4, left));
    }

    private int share(int divisor, int min, int max) {
        return (int) Math.max(min, Math.min(max, total / divisor));
    }
}
