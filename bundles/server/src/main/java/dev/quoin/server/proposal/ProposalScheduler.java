package dev.quoin.server.proposal;

import dev.quoin.api.raft.ConfChange;
import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.server.apply.AppliedIndex;
import dev.quoin.server.raft.Proposal;
import dev.quoin.server.raft.RaftLoop;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a pending request is handed to Raft: at once, or after a wait for a leader or for the apply thread to catch up.
 * Raft's thread may then make it wait for room in the log.
 *
 * <p>While there is no leader, or leadership is being transferred, a write is held until its time-out.
 */
final class ProposalScheduler {
    /** Most entries that may be committed but not applied before new requests have to wait; etcd refuses them at once. */
    static final long APPLY_LAG_MAX = 5_000;

    /** Most requests that wait for entries before them to be applied; more are refused as too many. */
    static final int DELAYED_MAX = 5_000;

    /** The longest wait for earlier entries to be applied, or for room in the log. */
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
        long due = loop.committed() - APPLY_LAG_MAX;
        if (waiting.request != null && isEssential(waiting.request)) {
            proposeEssential(id, data);
        } else if (applied.get() < due) {
            delay(id, waiting, due, data);
        } else {
            propose(id, data);
        }
    }

    /** A member is not ready until its attributes are published, and an alarm is needed most under load. */
    private static boolean isEssential(InternalRaftRequest request) {
        return request.hasClusterMemberAttrSet()
                || request.hasClusterVersionSet()
                || (request.hasAlarm() && request.getAlarm().getAction() != AlarmRequest.AlarmAction.GET);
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
            byte[] kept = new Request(id).resume();
            if (kept != null) {
                propose(id, kept);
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

    private void propose(long id, byte[] data) {
        loop.propose(data, new Request(id));
    }

    /** Proposes one of the member's own entries, which does not wait behind those of clients. */
    void proposeEssential(long id, byte[] data) {
        loop.proposeEssential(data, () -> hold(id, () -> proposeEssential(id, data)));
    }

    /** It keeps only the id, so that a request that has been answered can be collected. */
    private final class Request implements Proposal {
        private final long id;

        Request(long id) {
            this.id = id;
        }

        @Override
        public void dropped(byte[] data) {
            hold(id, () -> propose(id, data));
        }

        @Override
        public void waits(byte[] data) {
            Pending waiting = pending.get(id);
            if (waiting != null) {
                waiting.held = data;
                waiting.waitFor(Pending.Wait.TURN);
            }
        }

        @Override
        public byte @Nullable [] resume() {
            // Races with the time-out in sweep().
            Pending waiting = pending.get(id);
            return waiting != null && waiting.end(Pending.Wait.TURN) ? waiting.held : null;
        }

        @Override
        public boolean isPending() {
            return pending.get(id) != null;
        }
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
