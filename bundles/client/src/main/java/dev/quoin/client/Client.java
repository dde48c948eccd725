package dev.quoin.client;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * An asynchronous client for etcd's v3 API, over endpoints that it dials or over any gRPC channel. Thread-safe.
 *
 * <p>Futures fail with a {@link StatusRuntimeException} that carries the server's code and message. Cancelling a future
 * that this class returned cancels its call.
 */
public final class Client implements AutoCloseable {
    private static final long RETRY_NANOS = Duration.ofMillis(100).toNanos();

    private final Transport transport;
    private final Endpoints endpoints;
    private final FailoverChannel failover;
    private final Channel channel;
    private final RenewalStreams renewals;
    private final ClientBuilder settings;
    private final Set<Runnable> closeActions;
    private final boolean ownsTransport;
    private final boolean view;

    Client(ClientBuilder settings, Transport transport, Map<String, Channel> channels, boolean ownsTransport) {
        this.settings = settings;
        this.transport = transport;
        this.ownsTransport = ownsTransport;
        endpoints = new Endpoints(channels, transport, settings);
        failover = new FailoverChannel(endpoints, transport, settings);
        channel = failover;
        renewals = new RenewalStreams(channel, endpoints);
        closeActions = ConcurrentHashMap.newKeySet();
        view = false;
    }

    private Client(Client parent, ClientInterceptor interceptor) {
        settings = parent.settings;
        transport = parent.transport;
        endpoints = parent.endpoints;
        failover = parent.failover;
        channel = ClientInterceptors.intercept(parent.channel, interceptor);
        renewals = new RenewalStreams(channel, endpoints);
        closeActions = parent.closeActions;
        ownsTransport = parent.ownsTransport;
        view = true;
    }

    public static ClientBuilder builder() {
        return new ClientBuilder();
    }

    /** A client with default settings over a channel that remains the caller's to close. */
    public static Client over(Channel channel) {
        return builder().channels(List.of(channel)).build();
    }

    /**
     * A channel for any generated stub, with this client's failover and token. Calls with a single request are retried
     * where that is safe. Bidirectional streams start on a connected endpoint and are not retried. A call that already has
     * a {@code token} or {@code authorization} header keeps it.
     */
    public Channel channel() {
        return channel;
    }

    /** The endpoints, as they were given. */
    public List<String> endpoints() {
        return endpoints.names();
    }

    /**
     * A new client with the same settings for a single endpoint, for calls that concern one member, such as {@code Status}
     * and {@code Defragment}. The caller closes it, before this client.
     */
    public Client forEndpoint(String endpoint) {
        Channel known = endpoints.channel(endpoint);
        return known == null
                ? settings.copy().endpoints(List.of(endpoint)).build()
                : new Client(settings, transport, Map.of(endpoint, known), false);
    }

    /**
     * A view of this client whose calls, watches and leases pass an interceptor first, for example one that adds a header.
     * It shares everything with this client; closing it does nothing.
     */
    public Client intercept(ClientInterceptor interceptor) {
        return new Client(this, interceptor);
    }

    /**
     * Replaces the endpoints. Connections to those that remain are kept, and calls in progress on the others may finish.
     *
     * @throws IllegalArgumentException if there is none, or one is malformed
     * @throws IllegalStateException if this client shares the connection of another
     */
    public void setEndpoints(List<String> urls) {
        if (!ownsTransport) {
            throw new IllegalStateException("the client of a single endpoint cannot be given others");
        }
        if (urls.isEmpty()) {
            throw new IllegalArgumentException("etcdclient: no available endpoints");
        }
        Map<String, EndpointAddress> addresses = new LinkedHashMap<>();
        urls.forEach(url -> addresses.put(url, EndpointAddress.parse(url, settings.tls != null)));
        synchronized (endpoints) {
            Map<String, Channel> named = new LinkedHashMap<>();
            addresses.forEach((url, address) -> {
                Channel known = endpoints.channel(url);
                named.put(url, known == null ? transport.dial(address) : known);
            });
            endpoints.replace(named).forEach(transport::hangUp);
        }
    }

    /** Sends later calls to the next endpoint, for example because the current one returned stale data. */
    public void switchEndpoint() {
        endpoints.switchEndpoint();
    }

    /** Calls any unary method, with the request timeout. */
    public <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request) {
        return call(method, request, Calls.withTimeout(settings.requestTimeout));
    }

    /** Calls any unary method with the given options, and no deadline but theirs. */
    public <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request, CallOptions options) {
        return Calls.unary(channel, method, request, options);
    }

    /** Calls a method that writes, with a request that does no harm when it is applied twice, or late. */
    <Q, R> CompletableFuture<R> callIdempotent(MethodDescriptor<Q, R> method, Q request) {
        return call(method, request, Calls.withTimeout(settings.requestTimeout).withOption(Calls.IDEMPOTENT, true));
    }

    /** Reads one key. */
    public CompletableFuture<Optional<KeyValue>> get(String key) {
        return Calls.map(
                range(RangeRequest.newBuilder().setKey(Keys.of(key)).build()),
                response -> response.getKvsList().stream().findFirst());
    }

    public CompletableFuture<RangeResponse> range(RangeRequest request) {
        return call(KVGrpc.getRangeMethod(), request);
    }

    public CompletableFuture<PutResponse> put(String key, String value) {
        return put(PutRequest.newBuilder()
                .setKey(Keys.of(key))
                .setValue(Keys.of(value))
                .build());
    }

    public CompletableFuture<PutResponse> put(PutRequest request) {
        return call(KVGrpc.getPutMethod(), request);
    }

    public CompletableFuture<DeleteRangeResponse> delete(String key) {
        return delete(DeleteRangeRequest.newBuilder().setKey(Keys.of(key)).build());
    }

    public CompletableFuture<DeleteRangeResponse> delete(DeleteRangeRequest request) {
        return call(KVGrpc.getDeleteRangeMethod(), request);
    }

    public CompletableFuture<TxnResponse> txn(TxnRequest request) {
        return call(KVGrpc.getTxnMethod(), request);
    }

    /**
     * Starts a watch that resumes after a lost connection, without losing or repeating an event.
     *
     * @param listener receives responses one at a time, with fragments joined: the creation response once, then events and
     *     progress notifications, and a response with {@code canceled} set if the server ends the watch. The next response
     *     is not read until it returns.
     */
    public Watch watch(WatchCreateRequest request, Consumer<WatchResponse> listener) {
        return open(new Watch(failover, channel, request, listener, true));
    }

    /** A watch that fails where the other would resume. */
    Watch watchOnce(WatchCreateRequest request, Consumer<WatchResponse> listener) {
        return open(new Watch(failover, channel, request, listener, false));
    }

    private Watch open(Watch watch) {
        closeWithClient(watch::close, watch.done());
        watch.open();
        return watch;
    }

    /**
     * Follows the keys with a prefix until it is closed, through outages, compactions and restores.
     *
     * @param listener receives all of them, in key order, at first and after changes. It runs on the mirror's own
     *     thread and may block; changes made meanwhile arrive as one. If it throws, the keys are listed again.
     * @param failures is called when the mirror falls out of step, and when the status code changes. It must not throw.
     */
    public Mirror mirror(ByteString prefix, Consumer<List<KeyValue>> listener, Consumer<Status> failures) {
        Mirror mirror = new Mirror(this, prefix, Mirror.CHECK_INTERVAL, listener, failures);
        closeWithClient(mirror::close, mirror.closed);
        mirror.start();
        return mirror;
    }

    /** Grants a lease and keeps it alive until it is closed or lost. */
    public CompletableFuture<Lease> lease(Duration ttl) {
        long sent = System.nanoTime();
        LeaseGrantRequest request = LeaseGrantRequest.newBuilder()
                .setTTL(ttl.plusMillis(999).toSeconds())
                .build();
        // A lease that is granted twice has no keys, and expires.
        return Calls.map(callIdempotent(LeaseGrpc.getLeaseGrantMethod(), request), granted -> {
            Lease lease = track(new Lease(this, transport, granted.getID(), null));
            lease.start(sent, Duration.ofSeconds(granted.getTTL()));
            return lease;
        });
    }

    /** Keeps an existing lease alive. The listener receives the response to each renewal. */
    public Lease keepAlive(long leaseId, Consumer<LeaseKeepAliveResponse> listener) {
        Lease lease = track(new Lease(this, transport, leaseId, listener));
        lease.adopt(settings.failoverTimeout);
        return lease;
    }

    /**
     * Renews a lease once. The response has the new time to live, which is 0 if the lease does not exist. Many concurrent
     * renewals share their streams, so cancelling the future does not cancel the renewal.
     *
     * @param timeout the time after which the future fails with {@code DEADLINE_EXCEEDED}, or zero for no limit
     * @since 1.1
     */
    public CompletableFuture<LeaseKeepAliveResponse> keepAliveOnce(long leaseId, Duration timeout) {
        CompletableFuture<LeaseKeepAliveResponse> result = new CompletableFuture<>();
        Calls.onDone(
                renewals.renew(leaseId, timeout, 0),
                (response, failure) -> transport.callback(() -> {
                    if (failure == null) {
                        result.complete(response);
                    } else {
                        result.completeExceptionally(failure);
                    }
                }));
        return result;
    }

    /**
     * Waits for a lock, in order of arrival. It uses the keys of {@code etcdctl lock} and Go's {@code concurrency.Mutex}. A
     * lease identifies one contender. Cancelling the future leaves the queue.
     */
    public CompletableFuture<Ownership> lock(String name, Lease lease) {
        return Contender.enqueue(this, Keys.of(name + "/"), lease, ByteString.EMPTY);
    }

    /** The election of this name, on the keys of {@code etcdctl elect} and Go's {@code concurrency.Election}. */
    public Election election(String name) {
        return new Election(this, Keys.of(name + "/"));
    }

    RenewalStreams renewals() {
        return renewals;
    }

    /** Runs a step of a recipe after a short pause. */
    void later(Runnable step) {
        var unused = endpoints.pause(RETRY_NANOS, step);
    }

    private Lease track(Lease lease) {
        closeWithClient(lease::close, lease.done());
        return lease;
    }

    private void closeWithClient(Runnable action, CompletableFuture<?> done) {
        closeActions.add(action);
        Calls.onDone(done, (result, failure) -> closeActions.remove(action));
        if (endpoints.isClosed()) {
            action.run();
        }
    }

    /** Ends watches, lease renewal, and the connections and threads that this client opened. Leases are not revoked. */
    @Override
    public void close() {
        if (view) {
            return;
        }
        endpoints.close();
        closeActions.forEach(Runnable::run);
        if (ownsTransport) {
            transport.close();
        }
    }
}
