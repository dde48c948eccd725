package dev.quoin.backend.buffer;

import dev.quoin.api.shares.MemoryShare;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * When a batch is sealed and sent to the engine.
 *
 * @param intervalNanos age of its first transaction
 * @param smallIntervalNanos the same for a batch that is small beside the store
 * @param operationsMax number of its operations; the last transaction may exceed it
 */
public record Batching(long intervalNanos, long smallIntervalNanos, int operationsMax) {

    /** Maximum sealed batches that the engine has not applied; at this number new transactions wait. */
    public static final int PENDING_BATCHES_MAX = 4;

    private static final LongSupplier SHARE = MemoryShare.BATCHES.limit();

    /** The greatest size at which a batch is sealed, so that large values do not pile up on the heap. It is less while the share is. */
    static final long BYTES_MAX = (MemoryShare.BATCHES.bytes() - MemoryShare.LARGEST_ENTRY_BYTES) / PENDING_BATCHES_MAX;

    /**
     * The store's sizes, and with them the quota, lag by a batch that waits. So a batch is small if it is below one of etcd's pages, which
     * etcd's sizes do not show either, or below 1 % of the store and {@link #SMALL_BYTES_MAX}.
     */
    private static final long SMALL_BYTES_MIN = 4L << 10;

    private static final long SMALL_BYTES_MAX = 128L << 10;

    private static final long DEFAULT_INTERVAL_MILLIS = 100;

    /** A commit costs about the same for one write as for ten, and the WAL keeps them safe meanwhile. */
    private static final long DEFAULT_SMALL_INTERVAL_MILLIS = 2_000;

    public static final int DEFAULT_OPERATIONS = 10_000;

    /** New transactions also wait at this size of the sealed batches. The rest of the share is for the one that is admitted last. */
    static long pendingBytesMax() {
        return SHARE.getAsLong() - MemoryShare.LARGEST_ENTRY_BYTES;
    }

    /** From the flags, where 0 stands for the default. So does a negative value, which etcd accepts too. */
    public static Batching of(long intervalMillis, int operations) {
        return new Batching(
                TimeUnit.MILLISECONDS.toNanos(intervalMillis <= 0 ? DEFAULT_INTERVAL_MILLIS : intervalMillis),
                TimeUnit.MILLISECONDS.toNanos(intervalMillis <= 0 ? DEFAULT_SMALL_INTERVAL_MILLIS : intervalMillis),
                operations <= 0 ? DEFAULT_OPERATIONS : operations);
    }

    /** The time at which a batch is due, unless it grows. */
    long dueNanos(WriteBuffer buffer, long storeBytes) {
        long smallBytes = Math.max(SMALL_BYTES_MIN, Math.min(SMALL_BYTES_MAX, storeBytes / 100));
        return buffer.begunNanos() + (buffer.bytes() < smallBytes ? smallIntervalNanos : intervalNanos);
    }

    public boolean full(WriteBuffer buffer) {
        return buffer.operations() >= operationsMax || buffer.bytes() >= pendingBytesMax() / PENDING_BATCHES_MAX;
    }
}
