package dev.quoin.server.service.v2;

import dev.quoin.api.env.Clock;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.raft.RaftLoop;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * On the leader, proposes a SYNC request with its time once a node of the v2 tree has expired. Runs whether or not this member
 * serves the v2 API, because other members may.
 *
 * <p>It looks every 500 ms, by the leader's own clock.
 */
public final class V2Expiry implements Runnable {

    /** As in etcd. */
    public static final long INTERVAL_MILLIS = 500;

    private final Supplier<V2Store> tree;
    private final RaftLoop loop;
    private final Proposals proposals;
    private final Clock clock;

    public V2Expiry(Supplier<V2Store> tree, RaftLoop loop, Proposals proposals, Clock clock) {
        this.tree = tree;
        this.loop = loop;
        this.proposals = proposals;
        this.clock = clock;
    }

    @Override
    public void run() {
        if (!loop.leading()) {
            return;
        }
        long now = TimeUnit.MILLISECONDS.toNanos(clock.wallMillis());
        if (tree.get().hasExpired(now)) {
            proposals.propose(Request.newBuilder().setMethod("SYNC").setTime(now), outcome -> {});
        }
    }
}
