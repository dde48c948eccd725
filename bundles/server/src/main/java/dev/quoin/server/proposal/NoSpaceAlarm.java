package dev.quoin.server.proposal;

import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.AlarmRequest.AlarmAction;
import dev.quoin.rpc.etcdserverpb.AlarmType;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.server.apply.Alarms;
import dev.quoin.server.config.StateFile;
import dev.quoin.server.membership.Conditions;
import dev.quoin.server.membership.Conditions.Condition;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises this member's NOSPACE alarm through the log. An exceeded quota raises it as in etcd, until an operator disarms it. A
 * full disk or heap, for which etcd has no alarm, raises it only while the other voters that have room do not form a quorum.
 * Any thread.
 */
public final class NoSpaceAlarm {

    private static final Logger LOG = LoggerFactory.getLogger(NoSpaceAlarm.class);

    private final long memberId;
    private final Alarms alarms;
    private final Proposals proposals;
    private final Conditions conditions;

    /** Whether the alarm was raised for the disk or the heap, so that {@link #withdraw} may disarm it. */
    private final AtomicBoolean withdrawable = new AtomicBoolean();

    /** Whether a proposal to disarm or to mark the alarm is under way. */
    private final AtomicBoolean proposing = new AtomicBoolean();

    /** Makes {@link #withdrawable} durable, and reports whether that succeeded. */
    private volatile Consumer<Consumer<Boolean>> save = done -> done.accept(true);

    /** The decision that is under way, which a burst of refused writes shares. Guarded by this. */
    private CompletableFuture<Boolean> decision = CompletableFuture.completedFuture(false);

    public NoSpaceAlarm(long memberId, Alarms alarms, Proposals proposals, Conditions conditions) {
        this.memberId = memberId;
        this.alarms = alarms;
        this.proposals = proposals;
        this.conditions = conditions;
    }

    /** Keeps in the state file why the alarm was raised, so that it is also disarmed after a restart. Before any other call. */
    public void keepIn(StateFile file, Workers workers) throws IOException {
        withdrawable.set(file.read().spaceAlarm());
        save = done -> {
            if (!workers.maintain(() -> done.accept(write(file)))) {
                done.accept(false);
            }
        };
    }

    private boolean write(StateFile file) {
        try {
            file.update(state -> state.withSpaceAlarm(withdrawable.get()));
            return true;
        } catch (IOException | RuntimeException e) {
            LOG.atWarn().setCause(e).log("failed to record alarm NOSPACE in the state file");
            return false;
        }
    }

    private void setWithdrawable(boolean value) {
        if (withdrawable.getAndSet(value) != value) {
            save.accept(saved -> {});
        }
    }

    /** Whether any member has raised NOSPACE. */
    public boolean raised() {
        return alarms.raised(AlarmType.NOSPACE);
    }

    /** For the quota: raises the alarm if it is not raised yet, and then runs the task. */
    public void raiseThen(Runnable task) {
        if (raised()) {
            task.run();
            return;
        }
        LOG.warn("message exceeded backend quota; raising alarm");
        setWithdrawable(false);
        propose(request(AlarmAction.ACTIVATE, memberId), outcome -> task.run());
    }

    /** For the disk or the heap: raises the alarm unless the cluster can do without this member, and then runs the task. */
    public void raiseUnlessQuorumHasRoom(Runnable task) {
        if (raised()) {
            task.run();
            return;
        }
        CompletableFuture<Boolean> decided = new CompletableFuture<>();
        CompletableFuture<Boolean> shared;
        synchronized (this) {
            if (decision.isDone()) {
                decision = decided;
            }
            shared = decision;
        }
        var unused = shared.thenRun(task);
        if (shared == decided) {
            unused = conditions.quorumWithout(Condition.LOW_SPACE).thenAccept(room -> raiseUnless(room, decided));
        }
    }

    private void raiseUnless(boolean room, CompletableFuture<Boolean> decided) {
        if (room || raised()) {
            decided.complete(false);
            return;
        }
        withdrawable.set(true);
        save.accept(saved -> {
            // If the disk cannot take the state file, the member stops as etcd's does. An alarm that is not recorded
            // there would never be withdrawn, so none is raised.
            if (!saved) {
                withdrawable.set(false);
                decided.complete(false);
                return;
            }
            LOG.warn("too few voters have free disk space or heap; raising alarm NOSPACE until they do");
            propose(Alarms.asTemporary(request(AlarmAction.ACTIVATE, memberId)), outcome -> {
                setWithdrawable(true);
                decided.complete(true);
            });
        });
    }

    /** Disarms the alarm that {@link #raiseUnlessQuorumHasRoom} raised, if the cluster can do without this member by now. */
    public void withdrawIfQuorumHasRoom() {
        if (withdrawable.get()) {
            var unused = conditions.quorumWithout(Condition.LOW_SPACE).thenAccept(room -> {
                if (room) {
                    withdraw();
                } else {
                    markAsTemporary();
                }
            });
        }
    }

    /** Disarms the alarm that {@link #raiseUnlessQuorumHasRoom} raised, and no other. */
    public void withdraw() {
        if (!withdrawable.get() || !proposing.compareAndSet(false, true)) {
            return;
        }
        if (!raised()) {
            setWithdrawable(false);
            proposing.set(false);
            return;
        }
        LOG.info("there is enough free disk space and heap again; disarming alarm NOSPACE");
        disarm(memberId, outcome -> {
            if (outcome.failure() == null) {
                setWithdrawable(false);
            }
            proposing.set(false);
        });
    }

    /** Proposes to disarm the NOSPACE alarm of any member. */
    public void disarm(long owner, Proposals.Completion completion) {
        propose(request(AlarmAction.DEACTIVATE, owner), completion);
    }

    /** An older directory may have the cause only in its state file, and not on the alarm. This tells the other members. */
    private void markAsTemporary() {
        boolean unmarked = alarms.get(AlarmType.NOSPACE).stream()
                .anyMatch(alarm -> alarm.getMemberID() == memberId && !alarms.temporary(alarm));
        if (unmarked && withdrawable.get() && proposing.compareAndSet(false, true)) {
            propose(Alarms.asTemporary(request(AlarmAction.ACTIVATE, memberId)), outcome -> proposing.set(false));
        }
    }

    private static AlarmRequest request(AlarmAction action, long owner) {
        return AlarmRequest.newBuilder()
                .setAction(action)
                .setMemberID(owner)
                .setAlarm(AlarmType.NOSPACE)
                .build();
    }

    private void propose(AlarmRequest request, Proposals.Completion completion) {
        proposals.propose(InternalRaftRequest.newBuilder().setAlarm(request), completion);
    }
}
