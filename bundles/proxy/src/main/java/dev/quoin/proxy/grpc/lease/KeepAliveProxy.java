package dev.quoin.proxy.grpc.lease;

import dev.quoin.api.endpoint.CallContext;
import dev.quoin.api.memory.Charge;
import dev.quoin.proxy.grpc.call.Backend;
import dev.quoin.proxy.grpc.call.Caller;
import dev.quoin.proxy.grpc.call.Futures;
import dev.quoin.proxy.grpc.call.Identity;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/**
 * Serves {@code LeaseKeepAlive} with at most one renewal in flight for each lease and caller identity. Requests that arrive
 * meanwhile share the next renewal, so a response never stands for a renewal older than its request. All state belongs to
 * the loop.
 */
public final class KeepAliveProxy implements ServerCallHandler<LeaseKeepAliveRequest, LeaseKeepAliveResponse> {
    /** Unanswered requests of one stream. */
    private static final int WINDOW = 128;

    /** A renewal that waits, with its call to the cluster. */
    private static final int RENEWAL_BYTES = 2 << 10;

    private record Key(Identity identity, boolean requireLeader, long lease) {}

    private final Backend cluster;
    private final Executor loop;
    /** For each renewal in flight, the one after it. */
    private final Map<Key, CompletableFuture<LeaseKeepAliveResponse>> queued = new HashMap<>();

    private final Set<Key> inFlight = new HashSet<>();

    /**
     * Creates the handler.
     *
     * @param cluster must time out, since a renewal outlives the call that started it
     */
    public KeepAliveProxy(Backend cluster, Executor loop) {
        this.cluster = cluster;
        this.loop = loop;
    }

    private CompletableFuture<LeaseKeepAliveResponse> renew(Caller caller, LeaseKeepAliveRequest request) {
        Key key = new Key(caller.identity(), caller.requireLeader(), request.getID());
        CompletableFuture<LeaseKeepAliveResponse> result =
                queued.computeIfAbsent(key, absent -> new CompletableFuture<>());
        if (inFlight.add(key)) {
            send(key, caller, request);
        }
        return result;
    }

    private void send(Key key, Caller caller, LeaseKeepAliveRequest request) {
        CompletableFuture<LeaseKeepAliveResponse> result = queued.remove(key);
        if (result == null) {
            inFlight.remove(key);
            return;
        }
        Futures.onDone(
                cluster.call(caller, LeaseGrpc.getLeaseKeepAliveMethod(), request), loop, (response, failure) -> {
                    send(key, caller, request);
                    if (failure == null) {
                        result.complete(response);
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
    }

    @Override
    public ServerCall.Listener<LeaseKeepAliveRequest> startCall(
            ServerCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call, Metadata headers) {
        call.request(WINDOW);
        return new KeepAliveStream(call, Caller.of(headers).detached());
    }

    /** Answers in the order of the requests, and reads one more for each response that the client can take. */
    private final class KeepAliveStream extends ServerCall.Listener<LeaseKeepAliveRequest> {
        private final ServerCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call;
        private final Caller caller;
        private final Deque<CompletableFuture<LeaseKeepAliveResponse>> pending = new ArrayDeque<>();
        private final Charge memory = CallContext.memory().child(Charge.Kind.REQUEST);
        private boolean headersSent;
        private boolean halfClosed;
        private boolean closed;

        KeepAliveStream(ServerCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call, Caller caller) {
            this.call = call;
            this.caller = caller;
        }

        @Override
        public void onMessage(LeaseKeepAliveRequest sent) {
            // Without unknown fields, which could be large.
            LeaseKeepAliveRequest request =
                    LeaseKeepAliveRequest.newBuilder().setID(sent.getID()).build();
            memory.add(RENEWAL_BYTES);
            loop.execute(() -> {
                if (closed) {
                    return;
                }
                if (memory.isOverdrawn() && !pending.isEmpty()) {
                    close(Status.UNAVAILABLE.withDescription(memory.refusal(0)));
                    return;
                }
                CompletableFuture<LeaseKeepAliveResponse> renewal = renew(caller, request);
                pending.add(renewal);
                Futures.onDone(renewal, (response, failure) -> flush());
            });
        }

        @Override
        public void onReady() {
            loop.execute(this::flush);
        }

        @Override
        public void onHalfClose() {
            loop.execute(() -> {
                halfClosed = true;
                flush();
            });
        }

        @Override
        public void onCancel() {
            loop.execute(() -> closed = true);
        }

        private void flush() {
            while (!closed && !pending.isEmpty() && pending.element().isDone() && call.isReady()) {
                try {
                    respond(pending.remove().join());
                } catch (CompletionException e) {
                    Status status = Status.fromThrowable(e);
                    // Clients open a new stream after UNAVAILABLE, but give up after other codes.
                    close(
                            status.getCode() == Status.Code.DEADLINE_EXCEEDED
                                    ? Status.UNAVAILABLE.withDescription("etcdserver: request timed out")
                                    : status);
                }
            }
            if (!closed && halfClosed && pending.isEmpty()) {
                close(Status.OK);
            }
        }

        private void respond(LeaseKeepAliveResponse response) {
            if (!headersSent) {
                headersSent = true;
                call.sendHeaders(new Metadata());
            }
            call.sendMessage(response);
            memory.add(-RENEWAL_BYTES);
            call.request(1);
        }

        private void close(Status status) {
            closed = true;
            call.close(status, new Metadata());
        }
    }
}
