package dev.quoin.client.connection;

import com.google.protobuf.ByteString;
import dev.quoin.client.keys.KeyRange;
import dev.quoin.client.progress.TokenExpiry;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveRequest;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import dev.quoin.rpc.grpc.health.HealthGrpc;
import dev.quoin.rpc.health.HealthCheckRequest;
import dev.quoin.rpc.health.HealthCheckResponse;
import dev.quoin.rpc.v3electionpb.CampaignRequest;
import dev.quoin.rpc.v3electionpb.LeaderRequest;
import dev.quoin.rpc.v3lockpb.LockRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the linearizable reads by which a client checks its cluster. A member audits each refusal, so it takes the first of
 * these that is not known to be refused:
 *
 * <ol>
 *   <li>A key that one of the client's callers has read, with that caller's identity.
 *   <li>The key of {@code etcdctl endpoint health}, unless the user may be restricted to other keys.
 *   <li>The list of members, which any user may read. A proxy answers that by itself, and etcd 3.4 only checks for a leader.
 * </ol>
 *
 * <p>Behind such a proxy, a check of the cluster asks the leader about a lease, which any user may. That does not show a stall. So the last
 * resort of a probe, also while the client has no token, is the key of {@code etcdctl endpoint health}: a member catches up with its leader
 * before it denies that read. Quoin neither audits nor counts this denial, and etcd does not log it. Thread-safe.
 */
final class Probes {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final ByteString HEALTH = ByteString.copyFromUtf8("health");
    private static final ByteString SLASH = ByteString.copyFromUtf8("/");
    private static final MemberListRequest MEMBERS =
            MemberListRequest.newBuilder().setLinearizable(true).build();

    private record Permitted(ByteString key, Metadata headers) {}

    private final Tokens tokens;
    private final AtomicReference<@Nullable Permitted> permitted = new AtomicReference<>();
    private volatile boolean restricted;
    private volatile boolean listIsUseless;
    private volatile boolean behindProxy;

    Probes(Tokens tokens, Settings settings) {
        this.tokens = tokens;
        restricted = settings.user == null ? tokens.areUsed() : !settings.user.equals("root");
    }

    /** A waiter gets no response that would show its permission, and would be refused at once without it. */
    void sent(MethodDescriptor<?, ?> method, Object request, Metadata headers) {
        if (AttemptProgress.mayWait(method, request)) {
            remember(request, headers);
        }
    }

    /** Notes a call's first response. */
    void answered(@Nullable Object request, Metadata headers, Object response) {
        if (!(response instanceof WatchResponse watch && watch.getCanceled())) {
            remember(request, headers);
        }
    }

    private void remember(@Nullable Object request, Metadata headers) {
        ByteString key = keyOf(request);
        if (key != null) {
            permitted.set(new Permitted(key, headers));
        }
    }

    private static @Nullable ByteString keyOf(@Nullable Object request) {
        if (request instanceof RangeRequest range) {
            return range.getKey();
        } else if (request instanceof WatchRequest watch && watch.hasCreateRequest()) {
            return watch.getCreateRequest().getKey();
        } else if (request instanceof LockRequest lock) {
            return lock.getName().concat(SLASH);
        } else if (request instanceof CampaignRequest campaign) {
            return campaign.getName().concat(SLASH);
        }
        return request instanceof LeaderRequest observe ? observe.getName().concat(SLASH) : null;
    }

    private @Nullable Permitted stillPermitted() {
        Permitted known = permitted.get();
        return known == null || TokenExpiry.hasPassed(Tokens.of(known.headers())) ? null : known;
    }

    /** Runs an action once the client has a token, unless a probe would be refused. */
    void ifPermitted(Runnable action) {
        Calls.onDone(tokens.current(), (token, failure) -> {
            if (failure == null
                    && (tokens.canRenew() || !TokenExpiry.hasPassed(token))
                    && (stillPermitted() != null || !restricted || !listIsUseless)) {
                action.run();
            }
        });
    }

    /** Probes one endpoint, and completes with whether it serves. It does not wait for a login, which may hang on that endpoint. */
    CompletableFuture<Boolean> send(Channel endpoint) {
        CompletableFuture<String> token = tokens.atHand();
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        Runnable anonymously = () -> settle(readHealth(endpoint, options(), new Metadata()), result, null);
        Permitted known = stillPermitted();
        if (known != null && (token != null || !Tokens.of(known.headers()).isEmpty())) {
            settle(read(known, endpoint, options(), token), result, anonymously);
        } else if (token != null) {
            settle(readAsUser(endpoint, options(), token), result, anonymously);
        } else {
            anonymously.run();
        }
        return result;
    }

    /** A stalled member can refuse an expired token, or a user who is at a rate limit, so those answers need another probe. */
    private static void settle(
            CompletableFuture<Boolean> call, CompletableFuture<Boolean> result, @Nullable Runnable otherwise) {
        Calls.onDone(result, (passed, cancelled) -> call.cancel(false));
        Calls.onDone(call, (conclusive, failure) -> {
            Status status = statusOf(failure);
            if (RetryPolicy.blamesEndpoint(status)) {
                result.complete(false);
            } else if (otherwise == null || (failure == null ? conclusive : isDenial(status))) {
                result.complete(true);
            } else if (!result.isDone()) {
                otherwise.run();
            }
        });
    }

    /**
     * Checks the cluster through any endpoint. Completes with false if the answer came from a proxy and says nothing.
     *
     * @param own the client's channel
     * @param view the channel of the view that asks, whose interceptors may add an identity
     */
    CompletableFuture<Boolean> check(Channel own, Channel view, CallOptions options) {
        Permitted known = restricted ? stillPermitted() : null;
        if (known != null) {
            return read(known, own, options, null);
        }
        return behindProxy ? askLeader(view, options) : readAsUser(view, options, null);
    }

    private static CompletableFuture<Boolean> askLeader(Channel channel, CallOptions options) {
        LeaseTimeToLiveRequest noLease = LeaseTimeToLiveRequest.getDefaultInstance();
        return Calls.map(
                Calls.unary(channel, LeaseGrpc.getLeaseTimeToLiveMethod(), noLease, options), response -> true);
    }

    private CompletableFuture<Boolean> read(
            Permitted known, Channel channel, CallOptions options, @Nullable CompletableFuture<String> token) {
        return withIdentity(
                known.headers(),
                token,
                headers -> readKey(known.key(), channel, options, headers),
                () -> permitted.compareAndSet(known, null));
    }

    private CompletableFuture<Boolean> readAsUser(
            Channel channel, CallOptions options, @Nullable CompletableFuture<String> token) {
        if (!restricted || listIsUseless) {
            return withIdentity(
                    new Metadata(), token, headers -> readHealth(channel, options, headers), () -> restricted = true);
        }
        return withIdentity(
                new Metadata(), token, headers -> listMembers(channel, options, headers), () -> listIsUseless = true);
    }

    /** @param token the client's token, or null if the channel adds it or the caller has another */
    private CompletableFuture<Boolean> withIdentity(
            Metadata callers,
            @Nullable CompletableFuture<String> token,
            Function<Metadata, CompletableFuture<Boolean>> read,
            Runnable onRefusal) {
        Metadata headers = new Metadata();
        headers.merge(callers);
        boolean foreign = !Tokens.of(callers).isEmpty();
        if (!foreign && token != null && !token.join().isEmpty()) {
            headers.put(Tokens.HEADER, token.join());
        }
        CompletableFuture<Boolean> call = read.apply(headers);
        CompletableFuture<Boolean> result = call.whenComplete((conclusive, failure) -> {
            Status status = statusOf(failure);
            boolean rejected = Tokens.isRejection(status.getDescription());
            boolean renewed = rejected && !foreign && token != null && tokens.invalidate(token);
            if (isAnonymous(status) && !renewed) {
                listIsUseless = true;
            }
            if (isDenial(status) || (rejected && !renewed) || status.getCode() == Status.Code.UNIMPLEMENTED) {
                onRefusal.run();
            }
        });
        Calls.onDone(result, (conclusive, failure) -> call.cancel(false));
        return result;
    }

    private static Status statusOf(@Nullable Throwable failure) {
        return failure == null
                ? Status.OK
                : RetryPolicy.normalize(KVGrpc.getRangeMethod(), Status.fromThrowable(failure));
    }

    private static boolean isDenial(Status status) {
        return status.getCode() == Status.Code.PERMISSION_DENIED || isAnonymous(status);
    }

    private static boolean isAnonymous(Status status) {
        return "etcdserver: user name is empty".equals(status.getDescription());
    }

    private static CompletableFuture<Boolean> readHealth(Channel channel, CallOptions options, Metadata headers) {
        return readKey(HEALTH, channel, options, headers);
    }

    private static CompletableFuture<Boolean> readKey(
            ByteString key, Channel channel, CallOptions options, Metadata headers) {
        return Calls.map(
                Calls.unary(channel, KVGrpc.getRangeMethod(), KeyRange.revisionProbe(key), options, headers),
                response -> true);
    }

    private CompletableFuture<Boolean> listMembers(Channel channel, CallOptions options, Metadata headers) {
        headers.put(Calls.REQUIRE_LEADER, "true");
        return Calls.map(
                Calls.unary(channel, ClusterGrpc.getMemberListMethod(), MEMBERS, options, headers), response -> {
                    behindProxy = response.getHeader().getMemberId() == 0;
                    listIsUseless = behindProxy;
                    return !behindProxy;
                });
    }

    /** Completes with whether the process serves, and fails if it does not answer. A server need not have this service. */
    static CompletableFuture<Boolean> checkHealth(Channel endpoint) {
        CompletableFuture<HealthCheckResponse> call =
                Calls.unary(endpoint, HealthGrpc.getCheckMethod(), HealthCheckRequest.getDefaultInstance(), options());
        CompletableFuture<Boolean> result = call.thenApply(
                        response -> response.getStatus() != HealthCheckResponse.ServingStatus.NOT_SERVING)
                .exceptionallyCompose(failure -> RetryPolicy.blamesEndpoint(Status.fromThrowable(failure))
                        ? CompletableFuture.failedFuture(failure)
                        : CompletableFuture.completedFuture(true));
        Calls.onDone(result, (serving, failure) -> call.cancel(false));
        return result;
    }

    /** The application's executor may be busy, which says nothing about the member. */
    private static CallOptions options() {
        return Calls.withTimeout(TIMEOUT).withExecutor(Runnable::run);
    }
}
