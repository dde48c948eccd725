package dev.quoin.v3.gateway;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Applies {@code --max-concurrent-streams} to the gateway as a whole, as etcd does, whose gateway is one gRPC connection.
 * Further calls wait in order; each of them is an open request, which the endpoint charges. Thread-safe.
 */
final class CallSlots {

    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private long limit = Long.MAX_VALUE;
    private long active;

    /** Sets the limit; 0 means none. */
    synchronized void limit(long calls) {
        limit = calls <= 0 ? Long.MAX_VALUE : calls;
        admitWaiting();
    }

    /** Returns true if the call may start now. Otherwise {@code turn}, which must not block, runs when it may. */
    synchronized boolean enter(Runnable turn) {
        if (active < limit) {
            active++;
            return true;
        }
        waiting.add(turn);
        return false;
    }

    /** A call that has entered ends, whether or not it has had its turn. */
    synchronized void leave(Runnable turn) {
        if (!waiting.remove(turn)) {
            active--;
            admitWaiting();
        }
    }

    private void admitWaiting() {
        for (Iterator<Runnable> next = waiting.iterator(); active < limit && next.hasNext(); ) {
            Runnable turn = next.next();
            next.remove();
            active++;
            turn.run();
        }
    }
}
