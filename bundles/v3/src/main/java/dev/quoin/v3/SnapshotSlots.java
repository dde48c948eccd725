package dev.quoin.v3;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the snapshots that are sent at the same time. Each holds a maintenance thread and a pinned state of the store for as long
 * as its client takes. Any thread.
 *
 * <p>Two clients are served at a time, and further ones wait.
 */
final class SnapshotSlots {
    /** Half of the member's maintenance threads. */
    static final int SENDING_MAX = 2;

    private final Set<Runnable> sending = new HashSet<>();
    private final Set<Runnable> waiting = new LinkedHashSet<>();

    /**
     * Runs {@code start} now or when a slot becomes free. The queue is bounded because each waiter is an open call, which
     * the endpoint charges to the memory budget.
     */
    void enter(Runnable start) {
        synchronized (this) {
            if (sending.size() >= SENDING_MAX) {
                waiting.add(start);
                return;
            }
            sending.add(start);
        }
        start.run();
    }

    /** Removes {@code start} from the queue if it is still waiting for a slot. */
    synchronized void withdraw(Runnable start) {
        waiting.remove(start);
    }

    /** Releases the slot that {@code start} holds, and starts the call that has waited longest. */
    void leave(Runnable start) {
        Runnable next;
        synchronized (this) {
            if (!sending.remove(start) || waiting.isEmpty()) {
                return;
            }
            next = waiting.iterator().next();
            waiting.remove(next);
            sending.add(next);
        }
        next.run();
    }

    /** Whether a call is waiting for a slot. */
    synchronized boolean contended() {
        return !waiting.isEmpty();
    }
}
