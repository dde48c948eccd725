package dev.quoin.server.snapshot;

import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.Disk;
import dev.quoin.server.config.DataDirectory;
import java.io.IOException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides when the log has grown enough to justify another checkpoint, which reads and writes the whole store. One
 * thread at a time.
 */
final class CheckpointRule {

    private static final long LOG_BYTES_MIN = 256L << 20;
    private static final long SEGMENT_BYTES = 64_000_000;

    /**
     * A store that is not durable gets a checkpoint when the log has grown by its size divided by this, because every
     * start replays that log.
     */
    private static final int SHARE_OF_VOLATILE = 4;

    /**
     * How many snapshots in a row may skip their checkpoint during a switch or defragmentation. That also reads and
     * writes the whole store, and both together would delay clients' writes.
     */
    private static final int PUT_OFF_MAX = 8;

    private final Supplier<StateStore> store;
    private final LongSupplier logBytes;
    private long logBytesAtLast;
    private int putOff;

    /**
     * @param logBytes the bytes that this member has written to its log
     * @param logBytesBefore the bytes that the log held at the member's start
     */
    CheckpointRule(Supplier<StateStore> store, LongSupplier logBytes, long logBytesBefore) {
        this.store = store;
        this.logBytes = logBytes;
        this.logBytesAtLast = -logBytesBefore;
    }

    /**
     * An upper bound of the log's growth since the last checkpoint, so that restarts cannot postpone the next one for
     * ever.
     */
    static long bytesOfOlderSegments(Disk disk, DataDirectory directory) throws IOException {
        long segments = disk.list(directory.wal()).stream()
                .filter(name -> name.endsWith(".wal"))
                .count();
        return Math.max(0, segments - 1) * SEGMENT_BYTES;
    }

    /** Records a checkpoint that was taken when this member had written {@code logBytesThen} to its log. */
    void saved(long logBytesThen) {
        logBytesAtLast = logBytesThen;
    }

    /** Whether this snapshot needs a checkpoint. Called once for each snapshot. */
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

    /** Whether the last checkpoint is recent enough for a store that is not durable. */
    boolean coversVolatile() {
        return grownBy() <= store.get().sizeInUse() / SHARE_OF_VOLATILE;
    }

    private long grownBy() {
        return logBytes.getAsLong() - logBytesAtLast;
    }
}
