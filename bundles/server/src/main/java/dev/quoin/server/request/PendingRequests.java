package dev.quoin.server.request;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The requests under way by their ids, bounded in number. Their bytes are charged where they came in. Any thread. */
final class PendingRequests {

    /** Most requests under way. */
    static final int COUNT_MAX = 100_000;

    private final ConcurrentHashMap<Long, Pending> pending = new ConcurrentHashMap<>();

    /** Whether no more may come until some are answered. */
    boolean full() {
        return pending.size() >= COUNT_MAX;
    }

    void add(long id, Pending request) {

        pending.put(id, request);
    }

    @Nullable
    Pending get(long id) {
        return pending.get(id);
    }

    /** Takes a request out, so that only one answers it; null where somebody did. */
    @Nullable
    Pending remove(long id) {
        return pending.remove(id);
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
