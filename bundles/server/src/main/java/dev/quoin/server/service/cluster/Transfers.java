package dev.quoin.server.service.cluster;

import dev.quoin.api.env.Clock;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.server.EtcdError;
import dev.quoin.server.concurrent.MemberExecutors.Timer;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Connections;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.raft.RaftLoop;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hands leadership over to another voter and waits until it has it. Any thread; nothing here blocks. */
public final class Transfers {

    private static final Logger LOG = LoggerFactory.getLogger(Transfers.class);

    private final RaftLoop loop;
    private final Membership membership;
    private final Connections connections;
    private final Timer ticker;
    private final Clock clock;
    private final long pollMillis;
    private final long timeoutNanos;
    private final Set<Transfer> open = ConcurrentHashMap.newKeySet();

    /** @param pollMillis the interval between checks whether the target leads */
    public Transfers(
            RaftLoop loop,
            Membership membership,
            Connections connections,
            Timer ticker,
            Clock clock,
            long pollMillis,
            long timeoutMillis) {
        this.loop = loop;
        this.membership = membership;
        this.connections = connections;
        this.ticker = ticker;
        this.clock = clock;
        this.pollMillis = pollMillis;
        this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    }

    /**
     * Transfers leadership to the voter that has been reachable for longest, if this member leads and there is one. If that
     * voter disconnects meanwhile, as when a whole cluster is stopped, the next one is tried at once.
     *
     * @param done run when the transfer has succeeded or failed
     */
    public void away(Runnable done) {
        OptionalLong successor = connections.longestReachable(membership.members());
        if (!loop.leading() || successor.isEmpty()) {
            done.run();
            return;
        }
        long target = successor.getAsLong();
        begin(target, () -> connections.reachable(target), failure -> {
            if (failure == EtcdError.TIMEOUT_LEADER_TRANSFER && !connections.reachable(target)) {
                away(done);
                return;
            }
            if (failure != null) {
                LOG.atWarn().addKeyValue("error", failure.text()).log("leadership transfer failed");
            }
            done.run();
        });
    }

    /** Transfers leadership to a member. The listener gets null, or the error. */
    public void to(long target, Consumer<@Nullable EtcdError> listener) {
        if (!loop.leading()) {
            listener.accept(EtcdError.NOT_LEADER);
            return;
        }
        ClusterMember member = membership.member(target);
        if (member == null || member.learner()) {
            listener.accept(EtcdError.BAD_LEADER_TRANSFEREE);
            return;
        }
        begin(target, () -> true, listener);
    }

    private void begin(long target, BooleanSupplier mayStill, Consumer<@Nullable EtcdError> listener) {
        LOG.atInfo()
                .addKeyValue("current-leader-member-id", MemberIds.hex(loop.leader()))
                .addKeyValue("transferee-member-id", MemberIds.hex(target))
                .log("leadership transfer starting");
        Transfer transfer = new Transfer(target, mayStill, listener, clock.nanos() + timeoutNanos);
        open.add(transfer);
        loop.inspect((Raft raft) -> raft.transferLeadership(target));
        transfer.poll();
    }

    /** Fails all open transfers. */
    public void stopped() {
        open.forEach(transfer -> transfer.end(EtcdError.STOPPED));
    }

    private final class Transfer {
        private final long target;
        private final BooleanSupplier mayStill;
        private final Consumer<@Nullable EtcdError> listener;
        private final long deadlineNanos;

        /** @param mayStill false ends the transfer before its deadline */
        Transfer(long target, BooleanSupplier mayStill, Consumer<@Nullable EtcdError> listener, long deadlineNanos) {
            this.target = target;
            this.mayStill = mayStill;
            this.listener = listener;
            this.deadlineNanos = deadlineNanos;
        }

        void poll() {
            if (loop.leader() == target) {
                LOG.atInfo()
                        .addKeyValue("new-leader-member-id", MemberIds.hex(target))
                        .log("leadership transfer finished");
                end(null);
            } else if (deadlineNanos - clock.nanos() <= 0 || !mayStill.getAsBoolean()) {
                end(EtcdError.TIMEOUT_LEADER_TRANSFER);
            } else {
                ticker.after(pollMillis, this::poll);
            }
        }

        private void end(@Nullable EtcdError failure) {
            if (open.remove(this)) {
                listener.accept(failure);
            }
        }
    }
}
