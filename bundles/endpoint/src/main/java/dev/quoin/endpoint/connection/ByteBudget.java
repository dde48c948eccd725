package dev.quoin.endpoint.connection;

import java.util.IdentityHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Bytes that the connections of a listener may hold together. Any thread. */
public final class ByteBudget {
    /** A request or response up to this size is never refused, so that health checks work while the budget is used up. */
    public static final int SMALL_BYTES = 16 << 10;

    private final long limit;
    private final AtomicLong used = new AtomicLong();

    /** The number of holders of each array that is counted by {@link #hold}. */
    private final IdentityHashMap<byte[], Integer> holders = new IdentityHashMap<>();

    public ByteBudget(long limit) {
        this.limit = limit;
    }

    /** Counts bytes; a negative number gives them back. */
    public void add(long bytes) {
        used.addAndGet(bytes);
    }

    /** Counts an array once, however many hold it. */
    public synchronized void hold(byte[] array) {
        if (holders.merge(array, 1, Integer::sum) == 1) {
            add(array.length);
        }
    }

    /** Undoes one {@link #hold}. */
    public synchronized void release(byte[] array) {
        if (holders.computeIfPresent(array, (same, count) -> count == 1 ? null : count - 1) == null) {
            add(-array.length);
        }
    }

    /** Whether a holder of {@code own} bytes, counted already, must be refused. A single holder may exceed the limit. */
    public boolean refuses(long own) {
        long all = used.get();
        return own > SMALL_BYTES && all > limit && all > own;
    }

    /** Whether more than half is in use: holders that make no progress are then disconnected early. */
    public boolean scarce() {
        return used.get() > limit / 2;
    }

    /** Bytes in use. */
    public long used() {
        return used.get();
    }
}
