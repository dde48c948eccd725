package dev.quoin.server.snapshot;

import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.Disk;
import dev.quoin.server.config.DataDirectory;
import java.io.IOException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * When the log has grown so much since the last checkpoint that another one is worth its price: reading and writing the whole
 * store. One thread at a time.
 */
final class CheckpointRule {

    private static final long LOG_BYTES_MIN = 256L << 20;
    private static final long SEGMENT_BYTES = 64_000_000;

    /** Of the store's size, where it keeps nothing: every start reads a checkpoint, and applies the log after it. */
    private static final int SHARE_OF_VOLATILE = 4;

    /**
     * How many snapshots in a row go without their checkpoint while the store is being copied, which reads and writes all of it
     * too: both together would hold up those who write.
     */
    private static final int PUT_OFF_MAX = 8;

    private final Supplier<StateStore> store;
    private final LongSupplier logBytes;
    private long logBytesAtLast;
    private int putOff;

    /**
     * @param logBytes what this member has written to its log
     * @param logBytesBefore what the log held already when it started
     */
    CheckpointRule(Supplier<StateStore> store, LongSupplier logBytes, long logBytesBefore) {
        this.store = store;
        this.logBytes = logBytes;
        this.logBytesAtLast = -logBytesBefore;
    }

    /** At most what the log has grown by since the last checkpoint: a restart must not put the next one off for ever. */
    static long bytesOfOlderSegments(Disk disk, DataDirectory directory) throws IOException {
        long segments = disk.list(directory.wal()).stream()
                .filter(name -> name.endsWith(".wal"))
                .count();
        return Math.max(0, segments - 1) * SEGMENT_BYTES;
    }

    /** There is a checkpoint of when this member had written so much to its log. */
    void saved(long logBytesThen) {
        logBytesAtLast = logBytesThen;
    }

    /** Asked once at each snapshot. */
    boolean due() {
        boolean due = store.get().durable()
                ? grownBy() > Math.max(LOG_BYTES_MIN, store.get().sizeInUse())
                : !coversVolatile();
        if (due && store.get().moving() && putOff < PUT_OFF_MAX) {
            putOff++;
            return false;
        }
        putOff = 0;
        return due;
    }

    /** Whether the last checkpoint is young enough for a store that keeps nothing. */
    boolean coversVolatile() {
        return grownBy() <= store.get().sizeInUse() / SHARE_OF_VOLATILE;
    }

    private long grownBy() {
        return logBytes.getAsLong() - logBytesAtLast;
    }
}
