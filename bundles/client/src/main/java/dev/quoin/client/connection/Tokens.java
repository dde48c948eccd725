package dev.quoin.client.connection;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.quoin.client.progress.TokenExpiry;
import dev.quoin.rpc.etcdserverpb.AuthenticateRequest;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The client's authentication token. Concurrent calls share one {@code Authenticate} request, or one call of the supplier. */
public final class Tokens {
    public static final Metadata.Key<String> HEADER = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final CompletableFuture<String> NONE = CompletableFuture.completedFuture("");

    /** A token that seems to have less time left shows that the clocks differ. */
    private static final Duration LIFETIME_MIN = Duration.ofSeconds(1);

    private static final long CALLBACK_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final Channel channel;
    private final Transport transport;
    private final Settings settings;
    private final @Nullable SuppliedTokens supplied;
    private @Nullable CompletableFuture<String> token;

    /** When the token of the last login expires, if it tells. The next call logs in again instead of being refused first. */
    private volatile Instant expiry = Instant.MAX;

    Tokens(Channel channel, Transport transport, Settings settings) {
        this.channel = channel;
        this.transport = transport;
        this.settings = settings;
        supplied = settings.tokenSupplier == null
                ? null
                : new SuppliedTokens(settings.tokenSupplier, transport, settings.requestTimeout);
        token = settings.token == null || supplied != null ? null : CompletableFuture.completedFuture(settings.token);
    }

    /** Whether tokens come from the application's supplier, which may have a valid one only after some time. */
    public boolean areSupplied() {
        return supplied != null;
    }

    /** Whether the client has credentials of its own. */
    public boolean areUsed() {
        return canRenew() || settings.token != null;
    }

    /** Returns the token that a caller has put in the headers, or the empty string. */
    static String of(Metadata headers) {
        String given = headers.get(HEADER);
        return requireNonNullElse(given == null ? headers.get(AUTHORIZATION) : given, "");
    }

    static boolean isLogin(MethodDescriptor<?, ?> method) {
        return method.getFullMethodName().equals("etcdserverpb.Auth/Authenticate");
    }

    boolean canRenew() {
        return settings.user != null || areSupplied();
    }

    /** Whether the message of a failure says that a fresh token may help. */
    public static boolean isRejection(@Nullable String message) {
        return message != null
                && (message.contains("invalid auth token")
                        || SuppliedTokens.isFailure(message)
                        || message.contains("revision of auth store is old")
                        || message.contains("revision in header is old")
                        || message.contains("user name is empty"));
    }

    /** Whether a login has failed only because authentication is disabled. */
    public static boolean isDisabled(Throwable failure) {
        return String.valueOf(failure.getMessage()).contains("authentication is not enabled");
    }

    /** The token for a call; empty if it needs none. */
    CompletableFuture<String> forCall(MethodDescriptor<?, ?> method, Metadata headers) {
        return !areUsed() || headers.containsKey(HEADER) || headers.containsKey(AUTHORIZATION) || isLogin(method)
                ? NONE
                : current();
    }

    /** The client's own token, which it first gets if it has none. */
    CompletableFuture<String> current() {
        if (!areUsed()) {
            return NONE;
        }
        CompletableFuture<String> fresh = new CompletableFuture<>();
        synchronized (this) {
            if (token != null && (!token.isDone() || isValid(token))) {
                return token;
            }
            token = fresh;
        }
        if (supplied == null) {
            authenticate(fresh);
        } else {
            supplied.fetch(fresh);
        }
        return fresh;
    }

    /** A caller known by its certificate has no token to renew when it loses a race with a change of permissions. Nothing was applied. */
    static boolean lostRace(Status status, String token, Metadata headers) {
        return token.isEmpty()
                && !headers.containsKey(HEADER)
                && String.valueOf(status.getDescription()).contains("revision of auth store is old");
    }

    /** Returns the client's own token if it needs no login first. */
    synchronized @Nullable CompletableFuture<String> atHand() {
        return !areUsed() ? NONE : token != null && token.isDone() && isValid(token) ? token : null;
    }

    private boolean isValid(CompletableFuture<String> done) {
        return !done.isCompletedExceptionally() && Instant.now().isBefore(expiry);
    }

    private void authenticate(CompletableFuture<String> result) {
        AuthenticateRequest request = AuthenticateRequest.newBuilder()
                .setName(requireNonNull(settings.user))
                .setPassword(settings.password)
                .build();
        CallOptions options = Calls.withTimeout(settings.requestTimeout).withExecutor(transport.onTimer);
        Calls.onDone(Calls.unary(channel, AuthGrpc.getAuthenticateMethod(), request, options), (response, failure) -> {
            if (failure == null) {
                expiry = TokenExpiry.of(response.getToken())
                        .filter(Instant.now().plus(LIFETIME_MIN)::isBefore)
                        .orElse(Instant.MAX);
                result.complete(response.getToken());
            } else if (isDisabled(failure)) {
                expiry = Instant.MAX;
                // All calls wait for this login, so it does not wait long for the application.
                var unused = transport.schedule(() -> result.complete(""), CALLBACK_NANOS_MAX);
                transport.dispatch(() -> {
                    try {
                        settings.onAuthDisabled.run();
                    } finally {
                        result.complete("");
                    }
                });
            } else {
                result.completeExceptionally(failure);
            }
        });
    }

    /** Drops a token that the server rejected. Returns whether the next call will have another. */
    @SuppressWarnings("ReferenceEquality") // A future stands for one authentication.
    synchronized boolean invalidate(CompletableFuture<String> used) {
        if (!canRenew() || used == NONE) {
            return false;
        }
        if (used == token) {
            token = null;
        }
        return true;
    }

    /** Drops the current token. Returns whether the next call will have another. */
    public synchronized boolean invalidate() {
        return (token == null || (areSupplied() && !token.isDone())) ? canRenew() : invalidate(token);
    }
}
