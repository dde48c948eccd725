package dev.quoin.embedded;

import dev.quoin.client.Client;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.rpc.etcdserverpb.Member;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.etcdserverpb.MemberRemoveRequest;
import dev.quoin.rpc.etcdserverpb.MoveLeaderRequest;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Removes a running member from its cluster. The cluster itself refuses a removal that would cost its quorum.
 *
 * <p>That check of the quorum is the one of {@code --strict-reconfig-check}.
 */
final class Departure {
    private static final long SECONDS_MAX = 30;

    private final Client own;
    private final Client cluster;
    private final Lifecycle lifecycle;
    private int transfers;

    /** @param cluster reaches voting members, since a learner refuses membership changes */
    Departure(Client own, Client cluster, Lifecycle lifecycle) {
        this.own = own;
        this.cluster = cluster;
        this.lifecycle = lifecycle;
    }

    /** Returns once the member is removed. Its own stop often cuts off the response, and then serves as the confirmation. */
    void run() {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS_MAX);
        while (true) {
            try {
                attempt();
                return;
            } catch (CompletionException e) {
                if (lifecycle.awaitRemoval(Duration.ofSeconds(1))) {
                    return;
                }
                String reason = String.valueOf(Status.fromThrowable(e).getDescription());
                if (reason.matches(".*(permission denied|user name (is empty|not found)|authentication failed).*")) {
                    throw refusal(reason + "; give the credentials of a user with the root role to membershipClient");
                } else if (System.nanoTime() - end > 0) {
                    throw refusal(reason + "; check that the other members are up, and try again");
                }
            }
        }
    }

    private void attempt() {
        StatusResponse status = own.call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
                .join();
        lifecycle.recordDeparture(DataLayout.LEAVING);
        long id = status.getHeader().getMemberId();
        if (status.getLeader() == id) {
            // The last other voter might never learn that its leader's removal is committed.
            List<Member> heirs = own
                    .call(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
                    .join()
                    .getMembersList()
                    .stream()
                    .filter(member -> member.getID() != id && !member.getIsLearner())
                    .toList();
            if (heirs.isEmpty()) {
                throw refusal("it is the only voting member; close it instead");
            }
            long heir = heirs.get(transfers++ % heirs.size()).getID();
            own.call(
                            MaintenanceGrpc.getMoveLeaderMethod(),
                            MoveLeaderRequest.newBuilder().setTargetID(heir).build())
                    .join();
        }
        (status.getIsLearner() ? cluster : own)
                .call(
                        ClusterGrpc.getMemberRemoveMethod(),
                        MemberRemoveRequest.newBuilder().setID(id).build())
                .join();
    }

    private static MemberException refusal(String reason) {
        return new MemberException("the member cannot leave its cluster: " + reason, false);
    }
}
