package dev.quoin.server.access.filter;

import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.concurrent.Repeater;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests that wait for the deployment or a filter, or that a filter has deferred. Each stays charged to the memory budget by the call
 * that made it. One that cannot wait fails with {@code UNAVAILABLE}, after which clients try again and resume their streams. Time is
 * counted in ticks, as in {@link FilterRunner}. Any thread.
 */
final class HeldRequests implements AutoCloseable {
    static final long TICK_MILLIS = 20;
    static final long HELD_MILLIS_MAX = 60_000;
    static final int USER_HELD_MAX = 10_000;

    private static final int HELD_MAX = 5 * USER_HELD_MAX;

    /** A request fails this long before its deadline, so that its client learns what it has waited for. */
    private static final long DEADLINE_MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private record Held(Passage passage, String awaited, BooleanSupplier due) {}

    private final Repeater ticks;

    // Guarded by this. The counts include the requests that a tick is looking at.
    private List<Held> waiting = new ArrayList<>();
    private final Map<String, Integer> byUser = new HashMap<>();
    private int count;
    private boolean closed;

    HeldRequests(MemberExecutors executors) {
        ticks = new Repeater(executors, "quoin-held-requests", TICK_MILLIS, this::tick);
    }

    /** Lets the request proceed once {@code due} is true. */
    void hold(Passage passage, String awaited, BooleanSupplier due) {
        MemberException refusal = add(new Held(passage, awaited, due));
        if (refusal == null) {
            ticks.wake();
        } else {
            passage.reply.failed(refusal);
        }
    }

    private synchronized @Nullable MemberException add(Held held) {
        String user = held.passage.request.user();
        if (closed) {
            return new MemberException(EtcdError.STOPPED);
        } else if (count >= HELD_MAX || byUser.getOrDefault(user, 0) >= USER_HELD_MAX) {
            return unavailable("too many requests wait for " + held.awaited);
        }
        count++;
        byUser.merge(user, 1, Integer::sum);
        waiting.add(held);
        return null;
    }

    synchronized int count() {
        return count;
    }

    private boolean tick() {
        List<Held> staying = new ArrayList<>();
        for (Held held : takeAll()) {
            Passage passage = held.passage;
            passage.heldMillis += TICK_MILLIS;
            if (passage.heldMillis > HELD_MILLIS_MAX || passage.reply.nanosLeft() < DEADLINE_MARGIN_NANOS) {
                forget(held);
                passage.reply.failed(unavailable("gave up waiting for " + held.awaited));
            } else if (held.due.getAsBoolean()) {
                forget(held);
                passage.proceed();
            } else {
                staying.add(held);
            }
        }
        synchronized (this) {
            if (!closed) {
                staying.addAll(waiting);
                waiting = staying;
                return !waiting.isEmpty();
            }
        }
        stop(staying);
        return false;
    }

    private synchronized List<Held> takeAll() {
        List<Held> all = waiting;
        waiting = new ArrayList<>();
        return all;
    }

    private synchronized void forget(Held held) {
        count--;
        byUser.computeIfPresent(held.passage.request.user(), (user, number) -> number == 1 ? null : number - 1);
    }

    private static MemberException unavailable(String text) {
        return new MemberException(EtcdError.Code.UNAVAILABLE, "etcdserver: " + text);
    }

    private void stop(List<Held> ended) {
        for (Held held : ended) {
            forget(held);
            held.passage.reply.failed(new MemberException(EtcdError.STOPPED));
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        ticks.close();
        stop(takeAll());
    }
}
