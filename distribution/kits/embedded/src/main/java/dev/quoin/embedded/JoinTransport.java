package dev.quoin.embedded;

import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.embedded.runtime.OwnThread;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Makes a joining member's calls with the application's client settings, whose classes the member cannot see. It is the service that
 * {@code Joining.TRANSPORT} describes. Thread-safe.
 */
final class JoinTransport implements BiFunction<List<String>, byte[], CompletableFuture<byte[]>>, AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private final Consumer<ClientBuilder> settings;
    private final ClassLoader host;
    private final Map<String, Client> clients = new ConcurrentHashMap<>();
    private volatile boolean closed;

    JoinTransport(Consumer<ClientBuilder> settings, ClassLoader host) {
        this.settings = settings;
        this.host = host;
    }

    /** Opens a client for membership changes, whose calls end in seconds whatever the application has set. */
    Client open(List<String> endpoints) {
        ClientBuilder builder = Client.builder().proxyVariables(Map.of());
        settings.accept(builder);
        return builder.endpoints(endpoints)
                .failoverTimeout(CONNECT_TIMEOUT)
                .requestTimeout(CONNECT_TIMEOUT.multipliedBy(2))
                .build();
    }

    /** The call has a thread of its own, because the client's threads would inherit the member's class loader. */
    @Override
    public CompletableFuture<byte[]> apply(List<String> target, byte[] request) {
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        var unused = OwnThread.start("quoin-join", host, () -> {
            try {
                return response.complete(call(target.get(0), method(target.get(1)), request));
            } catch (CompletionException e) {
                Status status = Status.fromThrowable(e);
                Throwable cause = status.getCause();
                return response.completeExceptionally(new IOException(status.getCode() + ": " + status.getDescription()
                        + (cause == null ? "" : ": " + cause.getMessage())));
            } catch (Throwable e) {
                return response.completeExceptionally(new IOException(Status.Code.INVALID_ARGUMENT + ": " + e));
            }
        });
        return response;
    }

    private <Q, R> byte[] call(String endpoint, MethodDescriptor<Q, R> method, byte[] request) throws IOException {
        Client client = clients.computeIfAbsent(endpoint, url -> open(List.of(url)));
        if (closed) {
            client.close();
        }
        return method.streamResponse(client.call(method, method.parseRequest(new ByteArrayInputStream(request)))
                        .join())
                .readAllBytes();
    }

    private static MethodDescriptor<?, ?> method(String name) {
        return Stream.of(
                        ClusterGrpc.getServiceDescriptor(),
                        MaintenanceGrpc.getServiceDescriptor(),
                        KVGrpc.getServiceDescriptor(),
                        LeaseGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .filter(method -> method.getFullMethodName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        closed = true;
        clients.values().forEach(Client::close);
    }
}
