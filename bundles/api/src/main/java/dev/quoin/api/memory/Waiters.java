package dev.quoin.api.memory;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * The charges that wait for memory. A connection has a queue for each kind and size of charge, so that neither a response nor a
 * small request waits behind a large request. Guarded by the budget.
 */
final class Waiters {
    private record QueueKey(Account account, Charge.Kind kind, boolean small) {
        QueueKey(Charge charge, long more) {
            this(charge.account, charge.kind, charge.bytes() + more <= MemoryBudget.SMALL_BYTES);
        }
    }

    private record Wait(long bytes, Runnable granted) {}

    /** None is empty. The one that was served last is last. */
    private final Map<QueueKey, Map<Charge, Wait>> queues = new LinkedHashMap<>();

    private final Map<Charge, QueueKey> keys = new HashMap<>();

    boolean isEmpty() {
        return keys.isEmpty();
    }

    int size() {
        return keys.size();
    }

    boolean contains(Charge charge) {
        return keys.containsKey(charge);
    }

    /** Whether the charge would be the first of its queue. */
    boolean wouldBeFirst(Charge charge, long more) {
        return !queues.containsKey(new QueueKey(charge, more));
    }

    void add(Charge charge, long more, Runnable granted) {
        QueueKey key = new QueueKey(charge, more);
        keys.put(charge, key);
        queues.computeIfAbsent(key, absent -> new LinkedHashMap<>()).put(charge, new Wait(more, granted));
    }

    void remove(Charge charge) {
        QueueKey key = keys.remove(charge);
        Map<Charge, Wait> queue = key == null ? null : queues.get(key);
        if (queue != null && queue.remove(charge) != null && queue.isEmpty()) {
            queues.remove(key);
        }
    }

    /** Grants what fits, one charge of each queue in turn, and collects the tasks to run. Responses go first: they end calls. */
    void grant(List<Runnable> granted) {
        grant(true, granted);
        grant(false, granted);
    }

    private void grant(boolean responses, List<Runnable> granted) {
        Queue<Map.Entry<QueueKey, Map<Charge, Wait>>> round = new ArrayDeque<>();
        queues.forEach((key, queue) -> {
            if ((key.kind == Charge.Kind.RESPONSE) == responses) {
                round.add(Map.entry(key, queue));
            }
        });
        for (var next = round.poll(); next != null; next = round.poll()) {
            Map<Charge, Wait> queue = next.getValue();
            Map.Entry<Charge, Wait> first = queue.entrySet().iterator().next();
            if (first.getKey().endWaitIfFits(first.getValue().bytes())) {
                granted.add(first.getValue().granted());
                remove(first.getKey());
                if (!queue.isEmpty()) {
                    queues.remove(next.getKey());
                    queues.put(next.getKey(), queue);
                    round.add(next);
                }
            }
        }
    }
}
