package dev.quoin.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.calls.CallScope;
import dev.quoin.calls.ReadinessGate;
import dev.quoin.calls.ServiceTable;
import dev.quoin.endpoint.connection.ConnectionLimit;
import dev.quoin.endpoint.connection.TransferLimits;
import dev.quoin.endpoint.grpc.GrpcListener;
import dev.quoin.endpoint.grpc.Metering;
import dev.quoin.endpoint.http.AccessRules;
import dev.quoin.endpoint.http.HttpDate;
import dev.quoin.endpoint.http.HttpPipeline;
import dev.quoin.endpoint.http.HttpSite;
import dev.quoin.endpoint.http.PathTable;
import dev.quoin.os.OpenFileLimits;
import io.grpc.Server;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** gRPC owns the HTTP/1.1 connections of a shared port, and does not document how it ends them. */
@Timeout(60)
final class SharedPortTest {
    private final ReadinessGate gate = new ReadinessGate(() -> null, () -> null);
    private final PathTable paths = new PathTable(gate);
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

    @Test
    void theShutdownOfGrpcLetsAnHttpResponseFinishAndThenClosesItsConnection() throws Exception {
        CompletableFuture<HttpResponder> held = new CompletableFuture<>();
        paths.add(
                (request, responder) -> held.complete(responder), new CallScope(), List.of("/held"), Set.of("client"));
        Server server = server().start();
        try (Clients clients = new Clients(server.getPort())) {
            CompletableFuture<String> response = clients.post("/held", "");
            HttpResponder responder = held.get();

            server.shutdown();
            assertThat(server.awaitTermination(300, TimeUnit.MILLISECONDS)).isFalse();
            responder.respond(200, "text/plain", "whole");

            assertThat(response.get()).isEqualTo("200 whole");
            assertThat(server.awaitTermination(20, TimeUnit.SECONDS)).isTrue();
        } finally {
            server.shutdownNow();
            loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
        }
    }

    /** An {@link Endpoint} would close the connection itself after half a second, so the test builds only the server. */
    private Server server() throws EndpointException {
        Metering metering = new Metering();
        TransferLimits limits = TransferLimits.clients(1024, new MemoryBudget(Running.BUDGET_BYTES));
        HttpPipeline http =
                new HttpPipeline(new HttpSite("client", paths, AccessRules.PEERS, limits, new HttpDate(() -> 0)));
        GrpcListener listener = new GrpcListener(
                loop,
                new ServiceTable(gate, metering::register),
                EndpointSettings.read(Running.config(Map.of())).limits(),
                metering,
                ConnectionLimit.of(10, 0, () -> 0, OpenFileLimits.ofProcess(), metering::meters)
                        .client(),
                limits);
        return listener.server(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                NioServerSocketChannel::new,
                Map.of(),
                null,
                http);
    }
}
