package dev.quoin.ctl.limit;

import dev.quoin.api.server.EtcdError;
import dev.quoin.client.Client;
import dev.quoin.ctl.Commands;
import dev.quoin.rpc.etcdserverpb.AuthStatusRequest;
import dev.quoin.rpc.etcdserverpb.AuthStatusResponse;
import dev.quoin.rpc.etcdserverpb.AuthUserListRequest;
import dev.quoin.rpc.etcdserverpb.AuthenticateRequest;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Finds the limits of users that have no effect. What the cluster does not tell gives no warning. */
record LimitedUsers(Client client) {

    /** For a cluster that has a limit for these users, or a default. */
    List<String> warnings(List<String> limited) {
        if (authenticationIsOff()) {
            return List.of("limits for users have no effect while authentication is disabled");
        }
        List<String> known = client.call(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance())
                .<List<String>>handle((response, failure) -> failure == null ? response.getUsersList() : limited)
                .join();
        return limited.stream()
                .filter(user -> !known.contains(user))
                .map(user -> "there is no user " + Commands.printable(user) + ", so its limit has no effect")
                .toList();
    }

    private boolean authenticationIsOff() {
        CompletableFuture<AuthStatusResponse> status =
                client.call(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance());
        Optional<String> failure = LimitKeys.failure(status);
        if (failure.isEmpty()) {
            return !status.join().getEnabled();
        } else if (LimitKeys.mentions(failure, "unknown method")) {
            // Before 3.5 only a login tells.
            failure = LimitKeys.failure(
                    client.call(AuthGrpc.getAuthenticateMethod(), AuthenticateRequest.getDefaultInstance()));
        }
        return LimitKeys.isError(failure, EtcdError.AUTH_NOT_ENABLED)
                || LimitKeys.mentions(failure, LimitKeys.NO_AUTH_BUNDLE);
    }
}
