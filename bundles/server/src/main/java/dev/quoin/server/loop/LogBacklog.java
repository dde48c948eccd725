package dev.quoin.server.loop;

import java.util.function.LongSupplier;

/**
 * The log since the last snapshot that was saved. All of it is on the heap, and a start reads all of it, so while the next
 * snapshot is being saved it may grow only so far; then writes wait. Any thread.
 */
public final class LogBacklog {

    /** Entries up to this size, such as deletes and a starting member's own, need not wait for room. */
    public static final int SMALL_ENTRY_BYTES = 1 << 10;

    /** A snapshot is due after so much log, and so much stays in memory after one, for followers that lag. */
    public static final long INTERVAL_BYTES =
            Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 16);

    /** How long entries are kept for a reader of the log after its last request. */
    private static final long READER_NANOS = 60_000_000_000L;

    private final LongSupplier logBytes;
    private final long bytesMax;
    private volatile long logBytesAtSaved;
    private volatile long logBytesAtBegun;
    private volatile boolean saving;
    private volatile long readerIndex = Long.MAX_VALUE;
    private volatile long readerNanos;

    /** @param logBytes what this member has written to its log */
    LogBacklog(LongSupplier logBytes, long heapBytes) {
        this.logBytes = logBytes;
        this.bytesMax = heapBytes / 6;
    }

    /** What the log may take of the heap, with the entries before the last snapshot. */
    long bytesMax() {
        return bytesMax;
    }

    /** Counts the entries that the member read at its start. Before the executors start. */
    public void startedWith(long bytes) {
        logBytesAtSaved = -bytes;
        logBytesAtBegun = -bytes;
    }

    /** Bytes since the last snapshot was begun. */
    public long sinceBegun() {
        return logBytes.getAsLong() - logBytesAtBegun;
    }

    /** A snapshot is begun at the present end of the log. */
    public void begun() {
        logBytesAtBegun = logBytes.getAsLong();
    }

    /** The snapshot that was begun last is durable. */
    public void saved() {
        logBytesAtSaved = logBytesAtBegun;
    }

    /** Whether a snapshot or its checkpoint is being written, so that no other can begin. */
    public boolean saving() {
        return saving;
    }

    public void saving(boolean now) {
        saving = now;
    }

    /** Whether writes have to wait. Never while nothing is being saved: only an applied entry begins a snapshot. */
    public boolean full() {
        return saving && logBytes.getAsLong() - logBytesAtSaved > bytesMax;
    }

    /** A continuous backup still needs the entries after this index. */
    public void readAfter(long index, long nanos) {
        readerNanos = nanos;
        readerIndex = index;
    }

    /** The last entry that no reader needs. Beyond {@link #bytesMax} entries are dropped all the same. */
    public long lastRead(long nanos) {
        return nanos - readerNanos < READER_NANOS ? readerIndex : Long.MAX_VALUE;
    }
}
