package dev.quoin.peer.http;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Limits the requests in flight to each target, and starts the others in the order of their arrival. Each request in
 * flight takes a connection, of which the other member accepts a limited number, Raft's streams included. Thread-safe.
 */
@SuppressWarnings("CollectionUndefinedEquality") // the futures are compared by identity
final class RequestQueues {
    static final int IN_FLIGHT_MAX = 256;

    /** The limit for {@code /leases}. The member sends that many renewals at a time only to a distant etcd leader. */
    static final int RENEWALS_IN_FLIGHT_MAX = 4_096;

    /** More than the calls to the leader that a member allows at a time. */
    private static final int WAITING_MAX = 16_384;

    private static final String CLOSED = "the peer transport is closed";

    /** Holds only the targets that have a request in flight. */
    private final Map<String, Target> targets = new HashMap<>();

    private boolean closed;

    private static final class Target {
        /** Whoever removes a future from this set completes it. */
        final Set<CompletableFuture<Void>> waiting = new LinkedHashSet<>();

        int inFlight;
    }

    /**
     * Sends a request when it is its turn.
     *
     * @param name the URL and path of the target
     * @param loop must accept tasks until this is closed
     * @param send sends the request, given the milliseconds that are left of its timeout
     */
    CompletableFuture<Response> submit(
            String name,
            long timeoutMillis,
            ScheduledExecutorService loop,
            LongFunction<CompletableFuture<Response>> send) {
        long begun = System.nanoTime();
        CompletableFuture<Void> turn;
        Target target;
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedFuture(new IOException(CLOSED));
            }
            target = targets.computeIfAbsent(name, absent -> new Target());
            turn = acquire(
                    target, name.endsWith("/leases") ? RENEWALS_IN_FLIGHT_MAX : IN_FLIGHT_MAX, timeoutMillis, loop);
        }
        return turn.thenCompose(granted ->
                        send.apply(Math.max(1, timeoutMillis - (System.nanoTime() - begun) / 1_000_000)))
                .whenComplete((response, failure) -> {
                    if (!turn.isCompletedExceptionally()) {
                        release(name, target, loop);
                    }
                });
    }

    private CompletableFuture<Void> acquire(
            Target target, int inFlightMax, long timeoutMillis, ScheduledExecutorService loop) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        if (target.inFlight < inFlightMax) {
            target.inFlight++;
            turn.complete(null);
        } else if (target.waiting.size() < WAITING_MAX) {
            target.waiting.add(turn);
            Future<?> timeout = loop.schedule(() -> expire(target, turn), timeoutMillis, TimeUnit.MILLISECONDS);
            var unused = turn.thenRun(() -> timeout.cancel(false));
        } else {
            turn.completeExceptionally(new IOException("too many requests are waiting for this member"));
        }
        return turn;
    }

    private void expire(Target target, CompletableFuture<Void> turn) {
        synchronized (this) {
            if (!target.waiting.remove(turn)) {
                return;
            }
        }
        turn.completeExceptionally(new IOException("i/o timeout"));
    }

    private synchronized void release(String name, Target target, ScheduledExecutorService loop) {
        if (!target.waiting.isEmpty()) {
            CompletableFuture<Void> next = target.waiting.iterator().next();
            target.waiting.remove(next);
            // In a task of its own, because requests that fail at once would otherwise recurse through the queue.
            loop.execute(() -> next.complete(null));
        } else if (--target.inFlight == 0) {
            targets.remove(name);
        }
    }

    /** Fails the waiting requests, and all later ones. */
    void close() {
        List<CompletableFuture<Void>> waiting = new ArrayList<>();
        synchronized (this) {
            closed = true;
            for (Target target : targets.values()) {
                waiting.addAll(target.waiting);
                target.waiting.clear();
            }
        }
        waiting.forEach(turn -> turn.completeExceptionally(new IOException(CLOSED)));
    }
}
