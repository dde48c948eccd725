package dev.quoin.v2.http;

import java.util.concurrent.atomic.AtomicLong;

/** The bytes that requests hold until their response is sent. Any thread. */
public final class MemoryBudget {

    /** What a client is told whose request does not fit. */
    public static final String EXHAUSTED =
            "etcdserver: too many requests: the memory for v2 requests and waiting clients"
                    + " is used up; retry later, or raise QUOIN_HEAP";

    private final long capacity;
    private final AtomicLong used = new AtomicLong();

    public MemoryBudget(long capacity) {
        this.capacity = capacity;
    }

    /** Takes bytes; false if they do not fit. A request that is alone always fits. */
    boolean take(long bytes) {
        long before = used.getAndAdd(bytes);
        if (before > 0 && before + bytes > capacity) {
            give(bytes);
            return false;
        }
        return true;
    }

    void give(long bytes) {
        used.addAndGet(-bytes);
    }

    /** The bytes that are taken. */
    public long used() {
        return used.get();
    }
}
