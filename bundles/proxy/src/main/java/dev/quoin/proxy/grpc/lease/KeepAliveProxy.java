package dev.quoin.proxy.grpc.lease;

import dev.quoin.api.endpoint.CallContext;
import dev.quoin.calls.lease.KeepAliveStream;
import dev.quoin.client.Client;
import dev.quoin.proxy.grpc.call.Caller;
import dev.quoin.proxy.grpc.call.Futures;
import dev.quoin.proxy.grpc.call.Identity;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Serves {@code LeaseKeepAlive} with at most one renewal in flight for each lease and caller identity. Requests that arrive
 * meanwhile share the next renewal, so a response never stands for a renewal older than its request. All state belongs to
 * the loop.
 */
public final class KeepAliveProxy implements ServerCallHandler<LeaseKeepAliveRequest, LeaseKeepAliveResponse> {
    /** The heap that a renewal holds, with its part of a stream to the cluster. */
    private static final int RENEWAL_BYTES = 1 << 10;

    /** A renewal outlives the call that started it, so it needs a time limit. It is longer than a member's default one. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private record Key(Identity identity, boolean requireLeader, long lease) {}

    /** Renews leases in the cluster on behalf of one caller. */
    interface Upstream {
        CompletableFuture<LeaseKeepAliveResponse> renew(long leaseId);
    }

    private final Function<Caller, Upstream> upstreams;
    private final Executor loop;
    /** For each renewal in flight, the one after it. */
    private final Map<Key, CompletableFuture<LeaseKeepAliveResponse>> queued = new HashMap<>();

    private final Set<Key> inFlight = new HashSet<>();

    public KeepAliveProxy(Client cluster, Executor loop) {
        this(caller -> upstream(caller.viewOf(cluster)), loop);
    }

    KeepAliveProxy(Function<Caller, Upstream> upstreams, Executor loop) {
        this.upstreams = upstreams;
        this.loop = loop;
    }

    private static Upstream upstream(Client client) {
        return leaseId -> client.keepAliveOnce(leaseId, TIMEOUT);
    }

    @Override
    public ServerCall.Listener<LeaseKeepAliveRequest> startCall(
            ServerCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call, Metadata headers) {
        Caller caller = Caller.of(headers);
        Upstream upstream = upstreams.apply(caller);
        // On the loop, the stream would change threads twice for each request before it could read the next.
        Executor serial = new SynchronizationContext(
                (thread, failure) -> call.close(Status.INTERNAL.withCause(failure), new Metadata()));
        KeepAliveStream stream = new KeepAliveStream(call, serial, CallContext.memory(), RENEWAL_BYTES) {
            @Override
            protected void renew(long leaseId, Renewal renewal) {
                Key key = new Key(caller.identity(), caller.requireLeader(), leaseId);
                loop.execute(() -> Futures.onDone(nextRenewal(key, upstream), (response, failure) -> {
                    if (failure == null) {
                        renewal.succeed(response);
                    } else {
                        renewal.fail(forClient(Status.fromThrowable(failure)));
                    }
                }));
            }
        };
        stream.start();
        return stream;
    }

    /** Clients open a new stream after UNAVAILABLE, but give up after other codes. */
    private static Status forClient(Status status) {
        return status.getCode() == Status.Code.DEADLINE_EXCEEDED
                ? Status.UNAVAILABLE.withDescription("etcdserver: request timed out")
                : status;
    }

    private CompletableFuture<LeaseKeepAliveResponse> nextRenewal(Key key, Upstream upstream) {
        CompletableFuture<LeaseKeepAliveResponse> result =
                queued.computeIfAbsent(key, absent -> new CompletableFuture<>());
        if (inFlight.add(key)) {
            send(key, upstream);
        }
        return result;
    }

    private void send(Key key, Upstream upstream) {
        CompletableFuture<LeaseKeepAliveResponse> result = queued.remove(key);
        if (result == null) {
            inFlight.remove(key);
            return;
        }
        Futures.onDone(upstream.renew(key.lease()), loop, (response, failure) -> {
            send(key, upstream);
            if (failure == null) {
                result.complete(response);
            } else {
                result.completeExceptionally(failure);
            }
        });
    }
}
