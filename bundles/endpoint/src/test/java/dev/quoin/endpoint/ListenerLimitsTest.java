package dev.quoin.endpoint;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.calls.CallScope;
import dev.quoin.calls.ReadinessGate;
import dev.quoin.calls.ServiceTable;
import dev.quoin.endpoint.connection.ConnectionLimit;
import dev.quoin.endpoint.connection.Gate;
import dev.quoin.endpoint.connection.TransferLimits;
import dev.quoin.endpoint.grpc.CallLimits;
import dev.quoin.endpoint.grpc.GrpcListener;
import dev.quoin.endpoint.grpc.Metering;
import dev.quoin.rpc.grpc.health.HealthGrpc;
import dev.quoin.rpc.health.HealthCheckRequest;
import dev.quoin.rpc.health.HealthCheckResponse.ServingStatus;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ListenerLimitsTest {

    @Test
    void aClientPastTheLimitIsClosedAndPeersAreNot() throws Exception {
        Map<String, Object> flags = Map.of("max-client-connections", 2L, "listen-peer-urls", "http://127.0.0.1:0");
        try (Running endpoint = new Running(flags);
                Socket first = connect(endpoint.grpcPort());
                Socket second = connect(endpoint.grpcPort())) {
            assertThat(served(first)).isTrue();
            assertThat(served(second)).isTrue();
            try (Socket third = connect(endpoint.grpcPort());
                    Socket peer = connect(endpoint.httpPort(0))) {
                assertThat(served(third)).isFalse();
                assertThat(served(peer)).isTrue();
            }
            first.shutdownOutput();
            first.getInputStream().readAllBytes();
            long deadline = System.nanoTime() + SECONDS.toNanos(60);
            boolean admitted = false;
            while (!admitted && System.nanoTime() < deadline) {
                try (Socket next = connect(endpoint.grpcPort())) {
                    admitted = served(next);
                }
            }
            assertThat(admitted).isTrue();
        }
    }

    @Test
    void largeGrpcRequestsAreRefusedWhileOthersHoldTheBudget() throws Exception {
        TransferLimits limits = TransferLimits.clients(1 << 20, 8 << 20);
        Metering metering = new Metering();
        ServiceTable services = new ServiceTable(new ReadinessGate(() -> null, () -> null), metering::register);
        services.add(new HealthService(), new CallScope());
        try (EventLoops loops = EventLoops.start()) {
            ConnectionLimit connections = new ConnectionLimit("client", 10, new Gate());
            Server server = new GrpcListener(
                            loops.loops(), services, CallLimits.defaults(), metering, connections, limits)
                    .server(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                            NioServerSocketChannel::new,
                            Map.of(),
                            null,
                            null)
                    .start();
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                    .usePlaintext()
                    .build();
            try {
                limits.requests().add(1 << 20);
                assertThatThrownBy(() -> check(channel, 500_000))
                        .hasMessage("RESOURCE_EXHAUSTED: too many large requests are being received; try again");
                assertThat(check(channel, 100)).isEqualTo(ServingStatus.SERVING);
                limits.requests().add(-(1 << 20));
                assertThat(check(channel, 1_500_000)).isEqualTo(ServingStatus.SERVING);
                assertThat(limits.requests().used()).isZero();
            } finally {
                channel.shutdownNow().awaitTermination(60, SECONDS);
                server.shutdownNow().awaitTermination(60, SECONDS);
            }
        }
    }

    private static ServingStatus check(ManagedChannel channel, int bytes) {
        return HealthGrpc.newBlockingStub(channel)
                .check(HealthCheckRequest.newBuilder()
                        .setService("x".repeat(bytes))
                        .build())
                .getStatus();
    }

    private static Socket connect(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(60_000);
        return socket;
    }

    private static boolean served(Socket socket) throws IOException {
        try {
            socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(US_ASCII));
            return socket.getInputStream().read() == 'H';
        } catch (SocketException reset) {
            return false;
        }
    }
}
