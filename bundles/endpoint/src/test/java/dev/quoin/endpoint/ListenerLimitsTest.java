package dev.quoin.endpoint;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.calls.CallScope;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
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
    void peersAndProbesAreServedWhileClientsKeepAllTheirEventLoopsBusy() throws Exception {
        int loops = Runtime.getRuntime().availableProcessors();
        CountDownLatch busy = new CountDownLatch(loops);
        CompletableFuture<Void> released = new CompletableFuture<>();
        HttpHandler slow = (request, responder) -> {
            busy.countDown();
            released.join();
        };
        List<Socket> clients = new ArrayList<>();
        try (Running endpoint = new Running(
                Map.of("listen-peer-urls", "http://127.0.0.1:0", "listen-metrics-urls", "http://127.0.0.1:0"))) {
            endpoint.paths.add(slow, new CallScope(), List.of("/slow"), Set.of("client"));
            try {
                // Connections go to the loops in turn. One of them also accepts, so all connect first.
                for (int i = 0; i < loops; i++) {
                    clients.add(connect(endpoint.grpcPort()));
                    assertThat(served(clients.get(i))).isTrue();
                }
                for (Socket client : clients) {
                    client.getOutputStream().write("GET /slow HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(US_ASCII));
                }
                assertThat(busy.await(60, SECONDS)).isTrue();
                try (Socket peer = connect(endpoint.httpPort(0));
                        Socket probe = connect(endpoint.httpPort(1))) {
                    assertThat(served(peer)).isTrue();
                    assertThat(served(probe)).isTrue();
                }
            } finally {
                released.complete(null);
                for (Socket client : clients) {
                    client.close();
                }
            }
        }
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
