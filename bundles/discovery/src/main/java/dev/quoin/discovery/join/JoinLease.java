package dev.quoin.discovery.join;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveRequest;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Marks a learner as added by {@code --join}, so that another joining member may remove it if it is abandoned. etcd's member list has no room
 * for such a mark. It is a lease without keys, whose ID follows from the peer URLs, because that changes no revision and reaches no watcher.
 *
 * <p>The lease lasts until the learner's promotion. If a joining member crashes, its next start continues the join,
 * also at another address.
 */
record JoinLease(ClusterCalls calls, String endpoint, List<String> peerUrls) {
    private static final Logger LOG = LoggerFactory.getLogger(JoinLease.class);
    private static final long TTL_SECONDS = TimeUnit.DAYS.toSeconds(3_650);

    /** A member joins even if the lease is refused, as it is under NOSPACE. */
    void grant() throws InterruptedException {
        try {
            calls.call(
                    endpoint,
                    LeaseGrpc.getLeaseGrantMethod(),
                    LeaseGrantRequest.newBuilder()
                            .setID(id())
                            .setTTL(TTL_SECONDS)
                            .build());
        } catch (StatusRuntimeException e) {
            if (Refusals.isOutage(e)) {
                throw e;
            }
            LOG.debug("the learner's lease was not granted: {}", Refusals.text(e));
        }
    }

    boolean exists() throws InterruptedException {
        return calls.call(
                                endpoint,
                                LeaseGrpc.getLeaseTimeToLiveMethod(),
                                LeaseTimeToLiveRequest.newBuilder().setID(id()).build())
                        .getGrantedTTL()
                == TTL_SECONDS;
    }

    void revoke() throws InterruptedException {
        try {
            calls.call(
                    endpoint,
                    LeaseGrpc.getLeaseRevokeMethod(),
                    LeaseRevokeRequest.newBuilder().setID(id()).build());
        } catch (StatusRuntimeException e) {
            LOG.debug("the learner's lease was not revoked: {}", Refusals.text(e));
        }
    }

    private long id() {
        return UUID.nameUUIDFromBytes(("quoin-join " + new TreeSet<>(peerUrls)).getBytes(UTF_8))
                        .getMostSignificantBits()
                >>> 1;
    }
}
