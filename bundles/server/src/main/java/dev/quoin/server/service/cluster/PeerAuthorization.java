package dev.quoin.server.service.cluster;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.server.AuthRequests;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.server.http.Responses;
import java.util.List;
import java.util.Map;

/**
 * Guards {@code /members/promote/} on the peer port. As in etcd, a follower forwards its client's token in the
 * {@code Authorization} header, and the leader checks it. A peer's certificate never identifies a user.
 */
public final class PeerAuthorization {
    private PeerAuthorization() {}

    static String token(HttpRequest request) {
        List<String> tokens = request.headers().getOrDefault("authorization", List.of());
        return tokens.isEmpty() ? "" : tokens.get(0);
    }

    /** Runs {@code serve} unless the request needs root and lacks it. */
    public static void check(AuthRequests auth, HttpRequest request, HttpResponder responder, Runnable serve) {
        if (!request.path().startsWith(MembersHandler.PROMOTE)) {
            serve.run();
            return;
        }
        auth.requireRoot(new Caller(token(request), ""), request.path(), new Reply<>() {
            @Override
            public void done(String user) {
                serve.run();
            }

            @Override
            public void failed(MemberException failure) {
                Responses.refuse(responder, 403, Map.of(), failure.text());
            }
        });
    }
}
