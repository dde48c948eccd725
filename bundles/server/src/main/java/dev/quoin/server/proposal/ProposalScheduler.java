package dev.quoin.server.proposal;

import dev.quoin.api.raft.ConfChange;
import dev.quoin.server.apply.AppliedIndex;
import dev.quoin.server.raft.RaftLoop;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;

/**
 * Decides when a pending request is handed to Raft: at once, or after a wait for a leader or for the apply thread to catch up.
 *
 * <p>While there is no leader, or leadership is being transferred, a write is held until its time-out.
 */
final class ProposalScheduler {
    /** Most entries that may be committed but not applied before new requests have to wait; etcd refuses them at once. */
    static final long APPLY_LAG_MAX = 5_000;

    /** Most requests that wait for entries before them to be applied; more are refused as too many. */
    static final int DELAYED_MAX = 5_000;

    /** The longest wait for earlier entries to be applied. */
    static final long DELAY_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final RaftLoop loop;
    private final AppliedIndex applied;
    private final PendingRequests pending;
    private final LongConsumer overloaded;
    private final ConcurrentLinkedQueue<Held> held = new ConcurrentLinkedQueue<>();
    private final AtomicInteger delayed = new AtomicInteger();

    /** A proposal that waits for a leader, with the task that proposes it again. */
    private record Held(long id, Runnable again) {}

    /** @param overloaded fails the request of an id with "too many requests" */
    ProposalScheduler(RaftLoop loop, AppliedIndex applied, PendingRequests pending, LongConsumer overloaded) {
        this.loop = loop;
        this.applied = applied;
        this.pending = pending;
        this.overloaded = overloaded;
    }

    /** Proposes a client's request, now or when this member can take it. */
    void submit(long id, Pending waiting, byte[] data) {
        // An entry stays on the heap until it is applied, also after its request has timed out.
        long due = Math.max(loop.committed() - APPLY_LAG_MAX, loop.roomAfter(data.length));
        // The member is not ready until its attributes are published, so that entry is never delayed.
        if (waiting.request != null && waiting.request.hasClusterMemberAttrSet()) {
            propose(id, data);
        } else if (applied.get() < due) {
            delay(id, waiting, due, data);
        } else {
            propose(id, data);
        }
    }

    /**
     * Holds a request until the index {@code due} is applied. A member that applies more slowly than the cluster commits, such
     * as one that has just started, thereby slows its clients down; a refusal would only make them retry.
     */
    private void delay(long id, Pending waiting, long due, byte[] data) {
        if (delayed.incrementAndGet() > DELAYED_MAX) {
            delayed.decrementAndGet();
            overloaded.accept(id);
            return;
        }
        waiting.held = data;
        waiting.waitFor(Pending.Wait.TURN);
        // The callback keeps only the id, so that a request that times out can be collected.
        applied.whenReached(due, () -> {
            delayed.decrementAndGet();
            // Races with the time-out in sweep().
            Pending still = pending.get(id);
            if (still != null && still.end(Pending.Wait.TURN)) {
                propose(id, Objects.requireNonNull(still.held));
            }
        });
    }

    /** Proposes again what Raft dropped, unless the request has been answered since. */
    void proposeHeld() {
        for (int left = held.size(); left > 0; left--) {
            Held next = held.poll();
            Pending waiting = next == null ? null : pending.get(next.id());
            if (next != null && waiting != null) {
                waiting.waitFor(Pending.Wait.ENTRY);
                next.again().run();
            }
        }
    }

    /** Ends the waits that are over, and passes every request that this does not concern to {@code others}. One thread. */
    void sweep(long now, BiConsumer<Long, Pending> others) {
        pending.forEach((id, waiting) -> {
            if (now - waiting.startNanos > DELAY_NANOS_MAX && waiting.end(Pending.Wait.TURN)) {
                overloaded.accept(id);
            } else {
                others.accept(id, waiting);
            }
        });
        held.removeIf(proposal -> pending.get(proposal.id()) == null);
        // A leader drops proposals during a leadership transfer, and no event reports that it has abandoned one.
        if (loop.leading()) {
            proposeHeld();
        }
    }

    void propose(long id, byte[] data) {
        loop.propose(data, e -> hold(id, () -> propose(id, data)));
    }

    /**
     * Proposes a configuration change once the committed entries are applied. Raft ignores a change while an earlier one is not
     * applied here, and a client may already have had that one's answer from another member.
     */
    void propose(long id, ConfChange change) {
        loop.inspect(raft -> applied.whenReached(raft.committed(), () -> {
            if (pending.get(id) != null) {
                loop.propose(change, e -> hold(id, () -> propose(id, change)));
            }
        }));
    }

    private void hold(long id, Runnable again) {
        Pending waiting = pending.get(id);
        if (waiting != null) {
            waiting.waitFor(Pending.Wait.LEADER);
            held.add(new Held(id, again));
        }
    }
}
