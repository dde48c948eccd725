package dev.quoin.client.reconcile;

import com.google.protobuf.ByteString;
import dev.quoin.client.connection.Calls;
import dev.quoin.client.connection.Connection;
import dev.quoin.client.connection.Transport;
import dev.quoin.client.keys.Namespace;
import dev.quoin.client.watch.WatchDelivery;
import dev.quoin.client.watch.WatchStreams;
import dev.quoin.client.watch.Watcher;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The cluster as one view of a client sees it, through that view's interceptors and namespace. Thread-safe. */
public final class Store {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    public final Connection connection;
    public final Transport transport;
    public final Channel channel;

    /** The prefix of all the view's namespaces together. */
    public final ByteString prefix;

    final Reconcilers reconcilers;

    /** Namespaces share the streams of their parent. An interceptor may set headers, and so needs its own. */
    private final WatchStreams streams;

    /** The part of the prefix that the channel of the streams does not add. */
    private final Namespace watchNamespace;

    public Store(Connection connection) {
        this.connection = connection;
        transport = connection.transport;
        channel = connection.channel;
        prefix = ByteString.EMPTY;
        reconcilers = new Reconcilers(transport);
        streams = new WatchStreams(connection, channel);
        watchNamespace = new Namespace(prefix);
    }

    private Store(Store parent, Channel channel, ByteString prefix, WatchStreams streams, ByteString watchPrefix) {
        connection = parent.connection;
        transport = parent.transport;
        reconcilers = parent.reconcilers;
        this.channel = channel;
        this.prefix = prefix;
        this.streams = streams;
        watchNamespace = new Namespace(watchPrefix);
    }

    public Store intercept(ClientInterceptor interceptor) {
        Channel intercepted = ClientInterceptors.intercept(channel, interceptor);
        return new Store(this, intercepted, prefix, new WatchStreams(connection, intercepted), ByteString.EMPTY);
    }

    public Store namespace(ByteString added) {
        if (added.isEmpty()) {
            return this;
        }
        Channel prefixed = ClientInterceptors.intercept(channel, new Namespace(added));
        return new Store(
                this,
                prefixed,
                prefix.concat(added),
                streams,
                watchNamespace.prefix().concat(added));
    }

    /** Whether both views have the same interceptors and namespace. */
    public boolean isSameView(Store other) {
        return streams.equals(other.streams) && prefix.equals(other.prefix);
    }

    /** Makes a call whose future completes on the event loop. */
    public <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request, CallOptions options) {
        return connection.callOnLoop(channel, method, request, options);
    }

    /** Makes a call that does no harm when it is applied twice, or late. */
    public <Q, R> CompletableFuture<R> callIdempotent(MethodDescriptor<Q, R> method, Q request) {
        return call(method, request, options().withOption(Calls.IDEMPOTENT, true));
    }

    /** Makes a write that is never sent twice, and whose caller copes with an unknown outcome. */
    public <Q, R> CompletableFuture<R> callReconciled(MethodDescriptor<Q, R> method, Q request) {
        return call(method, request, options().withOption(Calls.RECONCILED, true));
    }

    /** The client's own calls have a deadline even if the application's have none. */
    public CallOptions options() {
        Duration timeout = connection.settings.requestTimeout;
        return Calls.withTimeout(timeout.isZero() ? DEFAULT_TIMEOUT : timeout);
    }

    /** Starts a watch of the application. */
    public WatchDelivery watch(WatchCreateRequest request, Consumer<WatchResponse> listener) {
        WatchDelivery delivery = new WatchDelivery(streams, watchNamespace, request, listener);
        delivery.start();
        return delivery;
    }

    /** Starts a watcher that fails with its connection, since the store may be another afterwards. Call it on the event loop. */
    public Watcher watchOnce(WatchCreateRequest request, Watcher.Sink sink) {
        Watcher watcher = new Watcher(streams, watchNamespace, request, false, sink);
        watcher.start();
        return watcher;
    }

    /** Closes the client with all of its views. */
    public void close() {
        reconcilers.close();
        connection.close();
    }
}
