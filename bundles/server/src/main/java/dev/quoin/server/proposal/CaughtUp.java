package dev.quoin.server.proposal;

import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.server.apply.AppliedIndex;
import dev.quoin.server.concurrent.MemberExecutors.Timer;
import dev.quoin.server.raft.RaftLoop;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Waits until this member has applied its commit index. etcd does so before lease queries, so that a lease that was just
 * granted is found.
 */
public final class CaughtUp {

    /** The longest wait, as in etcd. */
    private static final long WAIT_MILLIS = 1_000;

    private final RaftLoop loop;
    private final AppliedIndex applied;
    private final Timer ticker;

    public CaughtUp(RaftLoop loop, AppliedIndex applied, Timer ticker) {
        this.loop = loop;
        this.applied = applied;
        this.ticker = ticker;
    }

    /** Runs the task on the leader once it has caught up. A follower runs it at once, because the task forwards to the leader. */
    public void thenAsLeader(Runnable task, Reply<?> reply) {
        if (loop.leading()) {
            then(task, () -> reply.failed(new MemberException(EtcdError.TIMEOUT_APPLIED_INDEX)));
        } else {
            task.run();
        }
    }

    /** Runs {@code caughtUp} once the commit index is applied, which may be at once, or {@code late} after the time-out. */
    public void then(Runnable caughtUp, Runnable late) {
        long committed = loop.committed();
        if (applied.get() >= committed) {
            caughtUp.run();
            return;
        }
        AtomicBoolean decided = new AtomicBoolean();
        Runnable giveUp = () -> {
            if (decided.compareAndSet(false, true)) {
                late.run();
            }
        };
        Runnable proceed = () -> {
            if (decided.compareAndSet(false, true)) {
                caughtUp.run();
            }
        };
        applied.whenReached(committed, proceed, giveUp);
        ticker.after(WAIT_MILLIS, giveUp);
    }
}
