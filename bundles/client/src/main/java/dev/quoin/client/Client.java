package dev.quoin.client;

import com.google.protobuf.ByteString;
import dev.quoin.client.connection.Calls;
import dev.quoin.client.connection.Connection;
import dev.quoin.client.connection.SharedLibraries;
import dev.quoin.client.keys.Txns;
import dev.quoin.client.lease.Leases;
import dev.quoin.client.lock.Acquisition;
import dev.quoin.client.lock.ClaimFuture;
import dev.quoin.client.lock.Contenders;
import dev.quoin.client.lock.Patience;
import dev.quoin.client.lock.QueueKeys;
import dev.quoin.client.reconcile.Store;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * An asynchronous client for etcd's v3 API, over endpoints that it dials or over any gRPC channel. Thread-safe.
 *
 * <p>Futures fail with a {@link StatusRuntimeException} that carries the server's code and message. Cancelling a future
 * that this class returned, or letting it time out with {@code orTimeout}, cancels its call.
 *
 * <p>Request methods return without waiting for the server. See {@link ClientBuilder#executor(java.util.concurrent.Executor)} for the threads that run
 * callbacks. Whoever builds a client must close it.
 */
public final class Client implements AutoCloseable {
    final Store store;
    final Leases leases;
    final Map<ReentrantMutex.Holder, ReentrantMutex.Held> threadHolds;
    private final Contenders contenders;
    private final boolean view;

    Client(Connection connection, ByteString namespace) {
        store = new Store(connection).namespace(namespace);
        leases = new Leases(store);
        threadHolds = new ConcurrentHashMap<>();
        contenders = new Contenders();
        view = false;
    }

    private Client(Client parent, Store store, Leases leases) {
        this.store = store;
        this.leases = leases;
        threadHolds = parent.threadHolds;
        contenders = parent.contenders;
        view = true;
    }

    /** Returns a new builder with the default settings. */
    public static ClientBuilder builder() {
        SharedLibraries.check();
        return new ClientBuilder();
    }

    /**
     * Creates a client with default settings over an existing channel. Closing the client does not close the channel.
     */
    public static Client over(Channel channel) {
        return builder().channels(List.of(channel)).build();
    }

    /**
     * Returns a channel for any generated stub, with this client's failover and token. Calls with a single request are retried
     * where that is safe. Bidirectional streams start on a connected endpoint and are not retried. A call that already has
     * a {@code token} or {@code authorization} header keeps it.
     */
    public Channel channel() {
        return store.channel;
    }

    /** Returns the endpoints, as they were given. */
    public List<String> endpoints() {
        return store.connection.endpoints.names();
    }

    /**
     * Creates a client with the same settings for a single endpoint. Use it for calls that concern one member, such as
     * {@code Status} and {@code Defragment}. The caller must close it before closing this client.
     */
    public Client forEndpoint(String endpoint) {
        return new Client(store.connection.forEndpoint(endpoint), store.prefix);
    }

    /**
     * Returns a view of this client whose calls, watches and leases pass an interceptor first, for example one that adds a header.
     * The interceptor must not block, and should not depend on a {@link ThreadLocal}: it also runs on the client's own threads,
     * for renewals, recipes, watches that resume, and each watch after the first 32.
     * The view shares everything with this client but its streams, so create it once and reuse it. Closing it does nothing.
     */
    public Client intercept(ClientInterceptor interceptor) {
        Store intercepted = store.intercept(interceptor);
        return new Client(this, intercepted, new Leases(intercepted));
    }

    /**
     * Returns a view of this client that adds a prefix to all keys and to the names of locks and elections, also on
     * {@link #channel()}, and removes it from responses. It shares everything with this client; closing it does nothing.
     */
    public Client namespace(String prefix) {
        return new Client(this, store.namespace(Keys.of(prefix)), leases);
    }

    /**
     * Reports whether the cluster serves this client, by one small linearizable read a second. The client is disconnected when that
     * read has failed for the failover timeout, or at most 6 seconds.
     *
     * @param listener receives the first state and each change, one at a time, on a thread of the client's own
     */
    public ConnectionMonitor onConnectionState(Consumer<ConnectionState> listener) {
        return ConnectionMonitor.start(store, listener);
    }

    /**
     * Replaces the endpoints. Connections to those that remain are kept, and calls in progress on the others may
     * finish.
     *
     * @throws IllegalArgumentException if the list is empty, or a URL is malformed
     * @throws IllegalStateException if this client shares the connection of another
     */
    public void setEndpoints(List<String> urls) {
        store.connection.setEndpoints(urls);
    }

    /** Sends later calls to the next endpoint, for example because the current one returned stale data. */
    public void switchEndpoint() {
        store.connection.endpoints.switchEndpoint();
    }

    /** Calls any unary gRPC method, with {@link ClientBuilder#requestTimeout(Duration)} as its deadline. */
    public <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request) {
        return call(method, request, Calls.withTimeout(store.connection.settings.requestTimeout));
    }

    /** Calls any unary gRPC method with the given options. The client's request timeout does not apply. */
    public <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request, CallOptions options) {
        return Calls.unary(store.channel, method, request, options);
    }

    /** Reads one key, encoded as UTF-8, with a linearizable read. The result is empty if the key does not exist. */
    public CompletableFuture<Optional<KeyValue>> get(String key) {
        return Calls.map(
                range(RangeRequest.newBuilder().setKey(Keys.of(key)).build()),
                response -> response.getKvsList().stream().findFirst());
    }

    /** Reads a key or a range of keys. {@link Keys#rangeOfPrefix} builds the request for a prefix. */
    public CompletableFuture<RangeResponse> range(RangeRequest request) {
        return call(KVGrpc.getRangeMethod(), request);
    }

    /**
     * Reads the first page of the keys with a prefix, encoded as UTF-8. The page leads to the others.
     */
    public CompletableFuture<Page> list(String prefix, int pageSize) {
        return Page.first(this, prefix, pageSize);
    }

    /** Sets a key to a value, encoding both as UTF-8. */
    public CompletableFuture<PutResponse> put(String key, String value) {
        return put(PutRequest.newBuilder()
                .setKey(Keys.of(key))
                .setValue(Keys.of(value))
                .build());
    }

    /** Writes one key with the options of the request, such as a lease. */
    public CompletableFuture<PutResponse> put(PutRequest request) {
        return call(KVGrpc.getPutMethod(), request);
    }

    /**
     * Sets a key that does not exist, encoding key and value as UTF-8. Completes with whether it was written.
     */
    public CompletableFuture<Boolean> putIfAbsent(String key, String value) {
        return when(Txns.createdAt(Keys.of(key), 0), Txns.put(Keys.of(key), Keys.of(value), 0));
    }

    /**
     * Replaces a key's value if it is the expected one, and keeps the key's lease. Completes with whether it was written.
     */
    public CompletableFuture<Boolean> compareAndSet(String key, String expected, String value) {
        return when(Txns.hasValue(Keys.of(key), Keys.of(expected)), Txns.replace(Keys.of(key), Keys.of(value)));
    }

    /**
     * Replaces a key's value if nobody has written the key since it was read, and keeps its lease. Completes with whether it was
     * written.
     */
    public CompletableFuture<Boolean> compareAndSet(KeyValue read, String value) {
        return when(Txns.modifiedAt(read.getKey(), read.getModRevision()), Txns.replace(read.getKey(), Keys.of(value)));
    }

    /** Deletes one key, encoded as UTF-8. It is not an error if the key does not exist. */
    public CompletableFuture<DeleteRangeResponse> delete(String key) {
        return delete(DeleteRangeRequest.newBuilder().setKey(Keys.of(key)).build());
    }

    /** Deletes a key or a range of keys. */
    public CompletableFuture<DeleteRangeResponse> delete(DeleteRangeRequest request) {
        return call(KVGrpc.getDeleteRangeMethod(), request);
    }

    /** Executes a transaction atomically. The response tells whether its comparisons succeeded. */
    public CompletableFuture<TxnResponse> txn(TxnRequest request) {
        return call(KVGrpc.getTxnMethod(), request);
    }

    /**
     * Starts a watch that resumes after a lost connection, without losing or repeating an event.
     *
     * <p>The watch runs until it fails, or until it or this client is closed.
     *
     * @param listener receives responses one at a time, with fragments joined: the creation response once, then events
     *     and progress notifications, and a response with {@code canceled} set if the server ends the watch. It may
     *     block. Whatever it throws ends the watch.
     */
    public Watch watch(WatchCreateRequest request, Consumer<WatchResponse> listener) {
        return new Watch(store.watch(request, listener));
    }

    /**
     * Returns the builder of a local copy of the keys with a prefix, encoded as UTF-8.
     */
    public PrefixCache.Builder cache(String prefix) {
        return new PrefixCache.Builder(store, Keys.of(prefix));
    }

    /**
     * Keeps a local copy of the keys with a prefix until the mirror or this client is closed. The mirror recovers from
     * outages, compactions and restores.
     *
     * @param listener receives all keys with the prefix, in key order, initially and after changes. It runs on the
     *     mirror's own thread and may block; changes made meanwhile are combined into one call. If it throws, it is
     *     called again after a pause.
     * @param failures is called on the same thread when the mirror stops being up to date, and again whenever the
     *     status code of the failure changes.
     */
    public Mirror mirror(ByteString prefix, Consumer<List<KeyValue>> listener, Consumer<Status> failures) {
        return Mirror.start(store, prefix, listener, failures);
    }

    /**
     * Grants a lease and keeps it alive until it is closed or lost.
     *
     * @param ttl the time to live, which is rounded up to whole seconds
     */
    public CompletableFuture<Lease> lease(Duration ttl) {
        return leases.grant(ttl, store.transport::dispatch, lease -> new Lease(lease, store.connection));
    }

    /** Keeps an existing lease alive. The listener receives the response to each renewal. */
    public Lease keepAlive(long leaseId, Consumer<LeaseKeepAliveResponse> listener) {
        return new Lease(leases.adopt(leaseId, listener), store.connection);
    }

    /**
     * Renews a lease once. The response has the new time to live, which is 0 if the lease does not exist. Many concurrent
     * renewals share their streams, so cancelling the future does not cancel the renewal.
     *
     * @param timeout the time after which the future fails with {@code DEADLINE_EXCEEDED}, or zero for no limit
     */
    public CompletableFuture<LeaseKeepAliveResponse> keepAliveOnce(long leaseId, Duration timeout) {
        return leases.renewOnce(leaseId, timeout);
    }

    /**
     * Returns the builder of a key that exists while the application runs. Key and value are encoded as UTF-8.
     */
    public Registration.Builder<Registration> registration(String key, String value) {
        return Registration.builder(this, Keys.of(key), Keys.of(value));
    }

    /**
     * Returns the builder of a set of such keys below a prefix, which share one lease.
     */
    public Registration.Builder<RegistrationGroup> registrationGroup(String prefix) {
        return RegistrationGroup.builder(this, Keys.of(prefix));
    }

    /**
     * Returns the named lock, without contacting the server. A dead holder keeps it for 10 seconds.
     */
    public Mutex mutex(String name) {
        return mutex(name, Leases.DEFAULT_TTL);
    }

    /**
     * Returns the named lock, without contacting the server.
     *
     * @param ttl how long a dead holder keeps it, which is at least one second
     */
    public Mutex mutex(String name, Duration ttl) {
        return new Mutex(this, target(QueueKeys.checkName(name), Leases.checkTtl(ttl), ByteString.EMPTY));
    }

    /**
     * Requests a lock, and returns a future that completes when it is acquired. Contenders get the lock in order of
     * arrival, and each needs its own lease: requests with the same lease are one contender, and hold the lock together.
     * {@link #mutex} takes care of that. Cancelling the future, or letting it time out with {@code orTimeout}, withdraws the
     * request. The lock is compatible with {@code etcdctl lock} and Go's {@code concurrency.Mutex}.
     */
    public CompletableFuture<Ownership> lock(String name, Lease lease) {
        return contend(QueueKeys.named(name), lease, ByteString.EMPTY);
    }

    /**
     * Returns a handle to the named election, without contacting the server. The election is compatible with
     * {@code etcdctl elect} and Go's {@code concurrency.Election}.
     */
    public Election election(String name) {
        return new Election(this, QueueKeys.named(name));
    }

    /**
     * Returns the builder of a candidate that stays in the named {@linkplain #election election}.
     */
    public Leadership.Builder leadership(String name) {
        return new Leadership.Builder(this, name);
    }

    CompletableFuture<Ownership> contend(QueueKeys keys, Lease lease, ByteString value) {
        return ClaimFuture.start(
                claim -> contenders.enqueue(store, keys, lease.renewed, value, claim),
                store.transport::dispatch,
                hold -> new Ownership(this, lease, hold),
                Patience.unlimited());
    }

    Acquisition.Target target(String name, Duration ttl, ByteString value) {
        return new Acquisition.Target(store, leases, contenders, QueueKeys.named(name), ttl, value);
    }

    CompletableFuture<Boolean> when(Compare condition, RequestOp write) {
        return Calls.map(txn(Txns.when(condition, write)), TxnResponse::getSucceeded);
    }

    /**
     * Ends watches, caches, lease renewal, and the connections and threads that this client opened. It first closes its
     * registrations and each {@link Leadership}, and waits up to a second for the cluster to take back what was given up. Other
     * leases are not revoked, so a lock that is still held is reported as lost, and expires. It returns when the threads have
     * ended, but waits only a second for a callback that is running.
     */
    @Override
    public void close() {
        if (!view) {
            store.close();
        }
    }
}
