package dev.quoin.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.calls.CallScope;
import dev.quoin.calls.ReadinessGate;
import dev.quoin.common.netty.Gate;
import dev.quoin.endpoint.grpc.Metering;
import dev.quoin.env.fixture.RecordingMeters;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Ports;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class LiveEndpointTest {
    private static final int DEADLINE_SECONDS = 10;

    /** What happens before ports are closed. */
    private final AtomicReference<Runnable> leadershipTransfer = new AtomicReference<>(() -> {});

    private final ConcurrentMap<SocketAddress, ServerSocketChannel> kept = new ConcurrentHashMap<>();

    private final FailureReport report = new FailureReport();
    private final LiveEndpoint endpoint = open(new KeptSockets());
    private final BlockingQueue<String> failures = new LinkedBlockingQueue<>();

    @AfterEach
    void close() {
        endpoint.close();
    }

    private LiveEndpoint open(KeptSockets sockets) {
        return new LiveEndpoint(
                new Gate(),
                new PeerProtection(),
                new Metering(),
                () -> leadershipTransfer.get().run(),
                new ReadinessGate(() -> null, () -> null),
                sockets,
                new Readiness(),
                report);
    }

    @Test
    void whoConnectsWhileTheSocketIsKeptIsServedByTheNextOne() throws Exception {
        int port = Ports.free();
        EndpointConfig config = Running.config(Map.of("listen-client-urls", url(port)));
        try (LiveEndpoint first = open(new KeptSockets(kept))) {
            first.configure(config);
            assertThat(status(port, "/")).isEqualTo(404);
        }
        assertThat(kept).hasSize(1);
        try (Socket early = new Socket(InetAddress.getLoopbackAddress(), port);
                LiveEndpoint next = open(new KeptSockets(kept))) {
            early.setSoTimeout(DEADLINE_SECONDS * 1_000);
            early.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            next.configure(config);
            assertThat(new String(early.getInputStream().readNBytes(12), StandardCharsets.US_ASCII))
                    .endsWith(" 404");
            assertThat(kept).isEmpty();
        }
        for (ServerSocketChannel socket : kept.values()) {
            socket.close();
        }
    }

    @Test
    void handlerIsServedOnItsListeners() throws Exception {
        int port = Ports.free();
        HttpHandler handler = (request, responder) -> responder.respond(200, "text/plain", "x");
        endpoint.addHandler(handler, new CallScope(), "/one", new String[] {"client"}, 0);
        endpoint.configure(Running.config(Map.of("listen-client-urls", url(port))));
        assertThat(status(port, "/one")).isEqualTo(200);
        endpoint.removeHandler(handler, () -> "");
        assertThat(status(port, "/one")).isEqualTo(404);
    }

    @Test
    void newSettingsMoveTheListener() throws Exception {
        int first = Ports.free();
        endpoint.configure(Running.config(Map.of("listen-client-urls", url(first))));
        assertThat(status(first, "/")).isEqualTo(404);
        int second = Ports.free();
        endpoint.configure(Running.config(Map.of("listen-client-urls", url(second))));
        assertThat(status(second, "/")).isEqualTo(404);
        try (ServerSocket free = new ServerSocket(first, 1, InetAddress.getLoopbackAddress())) {
            assertThat(free.isBound()).isTrue();
        }
    }

    @Test
    void thePeerPortOpensOnlyForAMember() throws Exception {
        int port = Ports.free();
        int peerPort = Ports.free();
        endpoint.configure(Running.config(Map.of("listen-client-urls", url(port), "listen-peer-urls", url(peerPort))));
        assertThat(status(port, "/")).isEqualTo(404);
        try (ServerSocket free = new ServerSocket(peerPort, 1, InetAddress.getLoopbackAddress())) {
            assertThat(free.isBound()).isTrue();
        }
        try (Socket waiting = new Socket(InetAddress.getLoopbackAddress(), port)) {
            endpoint.servePeers();
            assertThat(status(peerPort, "/")).isEqualTo(404);
            waiting.setSoTimeout(DEADLINE_SECONDS * 1_000);
            waiting.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(new String(waiting.getInputStream().readNBytes(12), StandardCharsets.US_ASCII))
                    .endsWith(" 404");
        }
    }

    @Test
    void thePeerPortClosesWithTheLastMemberAndOpensForTheNext() throws Exception {
        int port = Ports.free();
        int peerPort = Ports.free();
        endpoint.servePeers();
        endpoint.configure(Running.config(Map.of("listen-client-urls", url(port), "listen-peer-urls", url(peerPort))));
        assertThat(status(peerPort, "/")).isEqualTo(404);

        endpoint.servePeersNoMore(Duration.ZERO);
        Await.until("the peer port to close", () -> !accepts(peerPort));
        assertThat(status(port, "/")).isEqualTo(404);

        endpoint.servePeers();
        assertThat(status(peerPort, "/")).isEqualTo(404);
    }

    @Test
    void thePeerPortStaysOpenWhileTheMemberIsReplaced() throws Exception {
        int port = Ports.free();
        int peerPort = Ports.free();
        endpoint.servePeers();
        endpoint.configure(Running.config(Map.of("listen-client-urls", url(port), "listen-peer-urls", url(peerPort))));
        assertThat(status(peerPort, "/")).isEqualTo(404);

        Duration delay = Duration.ofMillis(300);
        endpoint.servePeersNoMore(delay);
        endpoint.servePeers();
        endpoint.servePeers();
        endpoint.servePeersNoMore(Duration.ZERO);
        // Nothing may happen when the delay has passed.
        Thread.sleep(2 * delay.toMillis());
        assertThat(accepts(peerPort)).isTrue();
    }

    private static boolean accepts(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    @Test
    void aBusyPeerPortIsAFailureOnceAMemberComes() throws Exception {
        int port = Ports.free();
        report.bindFatal(failures::add);
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            endpoint.configure(Running.config(
                    Map.of("listen-client-urls", url(port), "listen-peer-urls", url(taken.getLocalPort()))));
            assertThat(status(port, "/")).isEqualTo(404);
            endpoint.servePeers();
            assertThat(failures.poll(DEADLINE_SECONDS, TimeUnit.SECONDS)).endsWith("bind: address already in use");
        }
    }

    @Test
    void leadershipIsHandedOverWhileThePortIsOpen() throws Exception {
        int first = Ports.free();
        BlockingQueue<Integer> meanwhile = new LinkedBlockingQueue<>();
        leadershipTransfer.set(() -> meanwhile.add(status(first, "/")));
        endpoint.configure(Running.config(Map.of("listen-client-urls", url(first))));
        assertThat(status(first, "/")).isEqualTo(404);
        assertThat(meanwhile).isEmpty();
        int second = Ports.free();
        endpoint.configure(Running.config(Map.of("listen-client-urls", url(second))));
        assertThat(meanwhile.poll(DEADLINE_SECONDS, TimeUnit.SECONDS)).isEqualTo(404);
        assertThat(status(second, "/")).isEqualTo(404);
        leadershipTransfer.set(() -> meanwhile.add(status(second, "/")));
        endpoint.close();
        assertThat(meanwhile).containsExactly(404);
    }

    @Test
    void failureIsToldToWhoeverComesToHearIt() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            endpoint.configure(Running.config(Map.of("listen-client-urls", url(taken.getLocalPort()))));
            report.bindFatal(failures::add);
            assertThat(failures.poll(DEADLINE_SECONDS, TimeUnit.SECONDS)).endsWith("bind: address already in use");
        }
    }

    @Test
    void badSettingsAreAFailureToo() throws Exception {
        report.bindFatal(failures::add);
        endpoint.configure(Running.config(Map.of("listen-client-urls", "ftp://127.0.0.1:1")));
        assertThat(failures.poll(DEADLINE_SECONDS, TimeUnit.SECONDS))
                .isEqualTo("URL scheme must be http, https, unix, or unixs: ftp://127.0.0.1:1");
    }

    @Test
    void metersComeAndGo() {
        RecordingMeters meters = new RecordingMeters();
        endpoint.services().add(new HealthService(), new CallScope());
        endpoint.configure(Running.config(Map.of("listen-client-urls", "http://127.0.0.1:0")));
        endpoint.measure(meters);
        assertThat(meters.values()).isNotEmpty();
        endpoint.measureNoMore(meters);
        int before = meters.values().size();
        endpoint.services().add(new HealthService(), new CallScope());
        assertThat(meters.values()).hasSize(before);
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    /** Asks as soon as the port is open. */
    private static int status(int port, String path) {
        HttpClient client = HttpClient.newHttpClient();
        HttpRequest request = HttpRequest.newBuilder(URI.create(url(port) + path))
                .version(HttpClient.Version.HTTP_1_1)
                .build();
        return Await.that("an open port")
                .ignoreException(ConnectException.class)
                .until(
                        () -> client.send(request, HttpResponse.BodyHandlers.discarding())
                                .statusCode(),
                        status -> true);
    }
}
