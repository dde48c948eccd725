package dev.quoin.server.service.lease;

import java.util.concurrent.TimeUnit;

/**
 * Limits the unanswered renewals at an etcd leader, which takes no batches. Each of them needs a connection, because etcd's peer port stalls
 * on pipelined requests. The lock of the {@link RenewalQueue} guards this class.
 */
final class RenewalConnections {

    static final int ETCD_MIN = 256;
    private static final int ETCD_MAX = 4_096;

    /** The connections to an etcd leader for each millisecond of a round trip, which allow for 10,000 renewals a second. */
    private static final int ETCD_PER_MILLISECOND = 10;

    /** The shortest time in which this leader has answered, or -1. An average would add connections to an overloaded leader. */
    private long roundTripMillis = -1;

    private long etcdLimit = ETCD_MIN;

    long limit() {
        return etcdLimit;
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
