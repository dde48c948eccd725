package dev.quoin.discovery.join;

import dev.quoin.api.discovery.DiscoveryException;
import dev.quoin.rpc.etcdserverpb.Member;
import dev.quoin.rpc.etcdserverpb.MemberPromoteRequest;
import dev.quoin.rpc.etcdserverpb.MemberPromoteResponse;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;

/** Asks for the promotion of a learner. */
public final class Promotion {
    private Promotion() {}

    /** Tries each endpoint once, because a follower of etcd 3.4 forwards the request without the caller's token. */
    public static void ask(ClusterCalls calls, List<String> endpoints, long id)
            throws DiscoveryException, InterruptedException {
        List<String> failures = new ArrayList<>();
        for (String endpoint : endpoints) {
            try {
                MemberPromoteResponse response = calls.call(
                        endpoint,
                        ClusterGrpc.getMemberPromoteMethod(),
                        MemberPromoteRequest.newBuilder().setID(id).build());
                for (Member member : response.getMembersList()) {
                    if (member.getID() == id) {
                        new JoinLease(calls, endpoint, member.getPeerURLsList()).revoke();
                    }
                }
                return;
            } catch (StatusRuntimeException e) {
                if (Refusals.text(e).endsWith("can only promote a learner member")) {
                    return;
                }
                failures.add(endpoint + ": " + Refusals.text(e));
            }
        }
        throw new DiscoveryException(String.join("; ", failures));
    }
}
