package dev.quoin.client.connection;

import dev.quoin.common.errors.SafeCaller;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** A client's way to the cluster, which all of its views share. Thread-safe. */
public final class Connection {
    public final Settings settings;
    public final Transport transport;
    public final Endpoints endpoints;
    public final Tokens tokens;
    public final Channel channel;
    private final Probes probes;
    private final boolean ownsTransport;
    private final Set<Runnable> closeActions = ConcurrentHashMap.newKeySet();

    private Connection(Settings settings, Transport transport, Map<String, Channel> channels, boolean ownsTransport) {
        this.settings = settings;
        this.transport = transport;
        this.ownsTransport = ownsTransport;
        FailoverChannel failover = new FailoverChannel(channels, transport, settings);
        endpoints = failover.endpoints;
        probes = failover.probes;
        tokens = failover.tokens;
        channel = failover;
    }

    public static Connection dial(Settings settings, List<String> urls) {
        Map<String, EndpointAddress> addresses = parse(settings, urls);
        Transport transport = new Transport(settings);
        Map<String, Channel> named = new LinkedHashMap<>();
        try {
            addresses.forEach((url, address) -> named.put(url, transport.dial(address)));
        } catch (RuntimeException e) {
            transport.close();
            throw e;
        }
        return new Connection(settings, transport, named, true);
    }

    public static Connection over(Settings settings, List<Channel> channels) {
        Map<String, Channel> named = new LinkedHashMap<>();
        channels.forEach(channel -> named.put("channel-" + named.size(), channel));
        return new Connection(settings, new Transport(settings), named, true);
    }

    private static Map<String, EndpointAddress> parse(Settings settings, List<String> urls) {
        Map<String, EndpointAddress> addresses = new LinkedHashMap<>();
        urls.forEach(url -> addresses.put(url, EndpointAddress.parse(url, settings.secureByDefault)));
        return addresses;
    }

    public Connection forEndpoint(String endpoint) {
        synchronized (endpoints) {
            Channel known = endpoints.channel(endpoint);
            if (known != null) {
                transport.share(known);
                return new Connection(settings, transport, Map.of(endpoint, known), false);
            }
        }
        return dial(settings, List.of(endpoint));
    }

    public void setEndpoints(List<String> urls) {
        if (!ownsTransport) {
            throw new IllegalStateException("the client of a single endpoint cannot be given others");
        }
        if (urls.isEmpty()) {
            throw new IllegalArgumentException("etcdclient: no available endpoints");
        }
        Map<String, Channel> named = new LinkedHashMap<>();
        synchronized (endpoints) {
            parse(settings, urls).forEach((url, address) -> {
                Channel known = endpoints.channel(url);
                named.put(url, known == null ? transport.dial(address) : known);
            });
            endpoints.replace(named).forEach(transport::hangUp);
        }
    }

    /** Makes one of the client's own calls. It never throws, and its future completes on the event loop. */
    public <Q, R> CompletableFuture<R> callOnLoop(
            Channel through, MethodDescriptor<Q, R> method, Q request, CallOptions options) {
        return onLoop(() -> Calls.unary(through, method, request, options.withExecutor(transport.loop)));
    }

    /** Makes a linearizable read that a view is permitted, like {@link #callOnLoop}. False means that it must be asked again. */
    public CompletableFuture<Boolean> checkOnLoop(Channel view, CallOptions options) {
        return onLoop(() -> probes.check(channel, view, options.withExecutor(transport.loop)));
    }

    private <R> CompletableFuture<R> onLoop(Supplier<CompletableFuture<R>> start) {
        CompletableFuture<R> result = new CompletableFuture<>();
        CompletableFuture<R> call = SafeCaller.call(
                start::get,
                e -> CompletableFuture.failedFuture(Calls.refusedLocally(e).asRuntimeException()));
        // An interceptor or a given channel may use another executor.
        Calls.forward(call, result, transport.loop);
        Calls.onDone(result, (response, failure) -> call.cancel(false));
        return result;
    }

    /** Runs an action when the client is closed, unless the future completes first. */
    public void onClose(Runnable action, CompletableFuture<?> until) {
        closeActions.add(action);
        Calls.onDone(until, (result, failure) -> closeActions.remove(action));
        if (endpoints.isClosed()) {
            action.run();
        }
    }

    public void close() {
        List<Channel> used = endpoints.close();
        closeActions.forEach(Runnable::run);
        if (ownsTransport) {
            transport.close();
        } else {
            used.forEach(transport::hangUp);
        }
    }
}
