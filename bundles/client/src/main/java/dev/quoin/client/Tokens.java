package dev.quoin.client;

import static java.util.Objects.requireNonNull;

import dev.quoin.rpc.etcdserverpb.AuthenticateRequest;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The client's authentication token. Concurrent calls share one {@code Authenticate} request. */
final class Tokens {
    static final Metadata.Key<String> HEADER = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final CompletableFuture<String> NONE = CompletableFuture.completedFuture("");

    private final Channel channel;
    private final ClientBuilder settings;
    private @Nullable CompletableFuture<String> token;

    Tokens(Channel channel, ClientBuilder settings) {
        this.channel = channel;
        this.settings = settings;
        token = settings.token == null ? null : CompletableFuture.completedFuture(settings.token);
    }

    /** Whether the server's message says that a fresh token may help. */
    static boolean isRejection(@Nullable String message) {
        return message != null
                && (message.contains("invalid auth token")
                        || message.contains("revision of auth store is old")
                        || message.contains("revision in header is old")
                        || message.contains("user name is empty"));
    }

    /** The token for a call; empty if it needs none. */
    CompletableFuture<String> forCall(MethodDescriptor<?, ?> method, Metadata headers) {
        if ((settings.user == null && settings.token == null)
                || headers.containsKey(HEADER)
                || headers.containsKey(AUTHORIZATION)
                || method.getFullMethodName().equals("etcdserverpb.Auth/Authenticate")) {
            return NONE;
        }
        CompletableFuture<String> fresh = new CompletableFuture<>();
        synchronized (this) {
            if (token != null && !token.isCompletedExceptionally()) {
                return token;
            }
            token = fresh;
        }
        authenticate(fresh);
        return fresh;
    }

    private void authenticate(CompletableFuture<String> result) {
        AuthenticateRequest request = AuthenticateRequest.newBuilder()
                .setName(requireNonNull(settings.user))
                .setPassword(settings.password)
                .build();
        CallOptions options = Calls.withTimeout(settings.requestTimeout);
        Calls.onDone(Calls.unary(channel, AuthGrpc.getAuthenticateMethod(), request, options), (response, failure) -> {
            if (failure == null) {
                result.complete(response.getToken());
            } else if (String.valueOf(failure.getMessage()).contains("authentication is not enabled")) {
                try {
                    settings.onAuthDisabled.run();
                } finally {
                    result.complete("");
                }
            } else {
                result.completeExceptionally(failure);
            }
        });
    }

    /** Drops a token that the server rejected. Returns whether the next call will have another. */
    @SuppressWarnings("ReferenceEquality") // A future stands for one authentication.
    synchronized boolean invalidate(CompletableFuture<String> used) {
        if (settings.user == null || used == NONE) {
            return false;
        }
        if (used == token) {
            token = null;
        }
        return true;
    }

    /** Drops the current token. Returns whether the next call will have another. */
    synchronized boolean invalidate() {
        return token == null ? settings.user != null : invalidate(token);
    }
}
