package dev.quoin.server.dispatch;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.server.http.Responses;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.proposal.ReadIndexes;
import dev.quoin.server.service.cluster.MembersHandler;
import dev.quoin.server.service.lease.LeaseHandler;
import dev.quoin.server.service.lease.RenewalBatches;
import dev.quoin.server.service.maintenance.HashKvHandler;
import java.util.Map;

/** Routes etcd's HTTP requests on the peer port, other than Raft's messages and {@code /version}. */
public final class PeerHandlers {

    private static final String DOWNGRADE = "/downgrade/enabled";

    private final Membership membership;
    private final MembersHandler members;
    private final LeaseHandler leases;
    private final HashKvHandler hashKv;
    private final ReadIndexes reads;
    private final CompatibilityLevel level;
    private final long clusterId;

    public PeerHandlers(
            Membership membership,
            MembersHandler members,
            LeaseHandler leases,
            HashKvHandler hashKv,
            ReadIndexes reads,
            CompatibilityLevel level,
            long clusterId) {
        this.membership = membership;
        this.members = members;
        this.leases = leases;
        this.hashKv = hashKv;
        this.reads = reads;
        this.level = level;
        this.clusterId = clusterId;
    }

    /** Whether this class answers a path that etcd lacks. */
    public static boolean hasOwnPath(String path) {
        return path.equals(RenewalBatches.PATH) || path.equals(MembersHandler.READINESS);
    }

    /** Answers 404 for an unknown path. Runs on an event loop. */
    public void handle(HttpRequest request, HttpResponder responder) {
        String path = request.path();
        switch (path) {
            case "/members" -> members.list(request, responder);
            case MembersHandler.READINESS -> members.readiness(request, responder);
            case "/members/hashkv" -> hashKv.handle(request, responder);
            case "/leases" -> leases.renew(request, responder);
            case RenewalBatches.PATH -> leases.renewBatch(request, responder);
            case "/leases/internal" -> leases.timeToLive(request, responder);
            default -> {
                if (path.startsWith(MembersHandler.PROMOTE)) {
                    members.promote(request, responder);
                } else if (path.equals(DOWNGRADE) && level.atLeast(CompatibilityLevel.V3_5)) {
                    downgrade(request, responder);
                } else {
                    Responses.notFound(responder);
                }
            }
        }
    }

    /** Tells a joining member whether a downgrade is in progress, after a read index. */
    private void downgrade(HttpRequest request, HttpResponder responder) {
        if (Responses.refusedMethod(request, responder)) {
            return;
        }
        String cluster = MemberIds.hex(clusterId);
        reads.whenLinearizable(failure -> {
            if (failure == null) {
                Responses.ok(responder, "text/plain", cluster, Boolean.toString(membership.downgrading()));
            } else {
                Responses.refuse(
                        responder,
                        500,
                        Map.of(Responses.CLUSTER_ID, cluster),
                        "failed linearized read: " + failure.text());
            }
        });
    }
}
