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
import java.util.concurrent.CompletableFuture;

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
        var unused = refusal(auth, request).thenAccept(refusal -> {
            if (refusal.isEmpty()) {
                serve.run();
            } else {
                Responses.refuse(responder, 403, Map.of(), refusal);
            }
        });
    }

    /** Returns why a request lacks the permissions of root, or the empty string. */
    public static CompletableFuture<String> refusal(AuthRequests auth, HttpRequest request) {
        CompletableFuture<String> refusal = new CompletableFuture<>();
        auth.requireRoot(new Caller(token(request), ""), request.path(), new Reply<>() {
            @Override
            public void done(String user) {
                refusal.complete("");
            }

            @Override
            public void failed(MemberException failure) {
                refusal.complete(failure.text());
            }
        });
        return refusal;
    }
}
