package dev.quoin.server.proposal;

import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.server.apply.Outcome;
import dev.quoin.server.membership.Connections;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.raft.RaftLoop;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Chooses etcd's error for a proposal that timed out, which hints at the cause. Any thread. */
public final class Timeouts {

    private final RaftLoop loop;
    private final Membership membership;
    private final Connections connections;
    private final long electionNanos;
    private final CompatibilityLevel level;

    /** When this member was last elected, which implies that a leader was lost before; null if it never was. */
    private volatile @Nullable Long electedNanos;

    public Timeouts(
            RaftLoop loop,
            Membership membership,
            Connections connections,
            long electionMillis,
            CompatibilityLevel level) {
        this.loop = loop;
        this.membership = membership;
        this.connections = connections;
        this.electionNanos = TimeUnit.MILLISECONDS.toNanos(electionMillis);
        this.level = level;
    }

    public void elected() {
        electedNanos = connections.now();
    }

    /** The error for a proposal that was made at {@code startNanos} of the monotonic clock. */
    EtcdError of(long startNanos) {
        Long elected = electedNanos;
        if (elected != null && startNanos - elected < 0 && startNanos - (elected - 2 * electionNanos) > 0) {
            return EtcdError.TIMEOUT_LEADER_FAILURE;
        }
        long leader = loop.leader();
        if (leader == 0) {
            return EtcdError.TIMEOUT;
        }
        boolean connected = loop.leading()
                ? connections.quorumSince(startNanos, membership.members())
                : connections.reachableSince(startNanos, leader);
        return connected ? EtcdError.TIMEOUT : EtcdError.TIMEOUT_CONNECTION_LOST;
    }

    /** The outcome of a proposal that timed out while there was no leader. etcd 3.4 sends it with the code UNKNOWN. */
    Outcome withoutLeader() {
        EtcdError error = EtcdError.DEADLINE_EXCEEDED;
        MemberException failure =
                level.atLeast(CompatibilityLevel.V3_5) ? new MemberException(error) : new MemberException(error.text());
        return new Outcome(null, failure, null);
    }
}
