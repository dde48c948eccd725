package dev.quoin.server.proposal;

import dev.quoin.api.memory.MemoryBudget;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The requests under way by their ids, bounded in number and in bytes. Any thread. */
final class PendingRequests {

    /** Most requests under way. */
    static final int COUNT_MAX = 100_000;

    /**
     * Maximum encoded bytes of all requests, each of which is also held parsed. It bounds bundles that call the member
     * directly, which no endpoint charges.
     */
    static final long BYTES_MAX = MemoryBudget.PROCESS.limit() / 2;

    private final ConcurrentHashMap<Long, Pending> pending = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();

    boolean full() {
        return pending.size() >= COUNT_MAX || bytes.get() >= BYTES_MAX;
    }

    void add(long id, Pending request) {
        bytes.addAndGet(request.bytes);
        pending.put(id, request);
    }

    @Nullable
    Pending get(long id) {
        return pending.get(id);
    }

    /** Removes a request; null if another thread has. Only the thread that removes it answers it. */
    @Nullable
    Pending remove(long id) {
        Pending request = pending.remove(id);
        if (request != null) {
            bytes.addAndGet(-request.bytes);
        }
        return request;
    }

    void forEach(BiConsumer<Long, Pending> action) {
        pending.forEach(action);
    }

    Set<Long> ids() {
        return pending.keySet();
    }

    int size() {
        return pending.size();
    }
}
