package dev.quoin.server.service.lease;

import dev.quoin.server.membership.Membership;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/**
 * Limits the unanswered renewals at a leader that takes no batches. Each of them needs a connection, because etcd's peer port stalls
 * on pipelined requests. The lock of the {@link RenewalQueue} guards this class.
 */
final class RenewalConnections {

    static final int ETCD_MIN = 256;
    private static final int ETCD_MAX = 4_096;

    /** The connections to an etcd leader for each millisecond of a round trip, which allow for 10,000 renewals a second. */
    private static final int ETCD_PER_MILLISECOND = 10;

    /** The limit for all followers of a Quoin 1.0 leader together. It accepts 1,024 peer connections, and Raft needs some of them. */
    private static final int QUOIN_CLUSTER_MAX = 768;

    private final Membership membership;
    private final LongPredicate runsEtcd;

    /** The shortest time in which this leader has answered, or -1. An average would add connections to an overloaded leader. */
    private long roundTripMillis = -1;

    private long etcdLimit = ETCD_MIN;

    RenewalConnections(Membership membership, LongPredicate runsEtcd) {
        this.membership = membership;
        this.runsEtcd = runsEtcd;
    }

    long limit(long leader) {
        return runsEtcd.test(leader)
                ? etcdLimit
                : QUOIN_CLUSTER_MAX / Math.max(1, membership.members().size() - 1);
    }

    void answeredAfter(long nanos) {
        long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
        roundTripMillis = roundTripMillis < 0 ? millis : Math.min(roundTripMillis, millis);
        // The limit grows by one for each answer, because the first answers include the time to connect.
        long wanted = Math.min(roundTripMillis * ETCD_PER_MILLISECOND, ETCD_MAX);
        etcdLimit = Math.max(ETCD_MIN, Math.min(etcdLimit + 1, wanted));
    }

    void leaderChanged() {
        roundTripMillis = -1;
        etcdLimit = ETCD_MIN;
    }
}
