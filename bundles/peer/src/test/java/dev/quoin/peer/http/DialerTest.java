package dev.quoin.peer.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.api.peertls.PeerTlsPolicy;
import dev.quoin.common.netty.Gate;
import dev.quoin.endpoint.PeerPort;
import dev.quoin.gocompat.net.Address;
import dev.quoin.gocompat.net.ProxyRules;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The proxy variables, with a proxy on the loopback interface. The member's name is never resolved. */
final class DialerTest {
    private final PeerLoops loops = PeerLoops.start();
    private ServerSocket proxy;

    @TempDir
    Path directory;

    @BeforeEach
    void listen() throws IOException {
        proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        proxy.setSoTimeout(60_000);
    }

    @AfterEach
    void close() throws IOException {
        proxy.close();
        loops.close();
    }

    @ParameterizedTest
    @CsvSource({
        "http://a.test:1, '', true",
        "http://localhost:1, '', false",
        "http://127.0.0.9:1, '', false",
        "http://[::1]:1, '', false",
        "unix://a.test:1, '', false",
        "https://a.test:1, '', false",
        "http://a.test:1, *, false",
        "http://a.test:1, 'x, TEST', false",
        "http://a.test:1, .a.test, true",
        "http://b.a.test:1, *.a.test, false",
        "http://ba.test:1, a.test, true",
        "http://a.test:1, a.test:1, false",
        "http://a.test:1, a.test:2, true",
        "http://192.0.2.7:1, 192.0.2.0/29, false",
        "http://192.0.2.8:1, 192.0.2.0/29, true",
        "http://[2001:db8::1]:1, 2001:db8:0::1, false"
    })
    void choosesAsGoDoes(String url, String noProxy, boolean proxied) throws Exception {
        ProxyRules rules = new ProxyRules(Map.of("http_proxy", "proxy.test:3128", "NO_PROXY", noProxy));
        assertThat(rules.of(Address.parse(url, "")) != null).isEqualTo(proxied);
    }

    @Test
    void plainRequestsNameTheWholeUrl() throws Exception {
        CompletableFuture<PeerResponse> response = get("http://member.test:2380", "HTTP_PROXY");
        try (Socket socket = proxy.accept()) {
            assertThat(head(socket.getInputStream()))
                    .startsWith("GET http://member.test:2380/raft HTTP/1.1\r\n")
                    .contains("Basic dTpwQA==");
            socket.getOutputStream().write("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes(US_ASCII));
            assertThat(response.get(60, SECONDS).status()).isEqualTo(200);
        }
    }

    @Test
    void tlsGoesThroughATunnel() throws Exception {
        Map<String, Object> flags = Map.of(
                "listen-peer-urls", "https://127.0.0.1:0", "peer-auto-tls", true, "data-dir", directory.toString());
        try (PeerPort member =
                PeerPort.open((request, responder) -> responder.respond(200, "text/plain", "hi"), flags)) {
            CompletableFuture<PeerResponse> response = get("https://member.test:2380", "HTTPS_PROXY");
            try (Socket in = proxy.accept();
                    Socket out = new Socket(InetAddress.getLoopbackAddress(), member.port())) {
                assertThat(head(in.getInputStream())).startsWith("CONNECT member.test:2380 HTTP/1.1\r\n");
                in.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(US_ASCII));
                copy(in, out);
                copy(out, in);
                assertThat(response.get(60, SECONDS).body()).asString(US_ASCII).isEqualTo("hi");
            }
        }
    }

    @Test
    void aConnectionWithoutARequestHandlesItsOwnFailure() throws Exception {
        Dialer dialer = new Dialer(loops, TlsSource.of(null), new Gate(), new ProxyRules(Map.of()));
        Channel idle = dialer.dial(MemberUrl.parse("http://127.0.0.1:" + proxy.getLocalPort()), 60_000)
                .get(60, SECONDS);
        idle.pipeline().addLast(new ChannelInboundHandlerAdapter());
        idle.eventLoop()
                .submit(() -> idle.pipeline().fireExceptionCaught(new IOException("Connection reset")))
                .get();
        assertThat(idle.isOpen()).isFalse();
    }

    @Test
    void aTlsAlertIsReportedInGosWords() {
        assertThat(Reasons.of(new SSLHandshakeException("Received fatal alert: certificate_unknown")))
                .isEqualTo("remote error: tls: bad certificate");
        assertThat(Reasons.of(new SSLHandshakeException("(certificate_unknown) x509: expired")))
                .isEqualTo("x509: expired");
    }

    @Test
    void aRefusedTunnelIsReported() throws Exception {
        CompletableFuture<PeerResponse> response = get("https://member.test:2380", "HTTPS_PROXY");
        try (Socket socket = proxy.accept()) {
            head(socket.getInputStream());
            socket.getOutputStream().write("HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n".getBytes(US_ASCII));
            assertThatThrownBy(() -> response.get(60, SECONDS)).hasMessageContaining("proxyconnect: 403 Forbidden");
        }
    }

    private CompletableFuture<PeerResponse> get(String url, String variable) {
        PeerTlsPolicy tls = PeerPort.tls(Map.of("peer-auto-tls", true, "data-dir", directory.toString()));
        ProxyRules rules = new ProxyRules(Map.of(variable, "http://u:p%40@127.0.0.1:" + proxy.getLocalPort()));
        Dialer dialer = new Dialer(loops, TlsSource.of(tls), new Gate(), rules);
        return new PooledRequests(() -> dialer).send(PeerRequest.get(url, "/raft", Duration.ofSeconds(60)));
    }

    private static String head(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (!head.toString().endsWith("\r\n\r\n")) {
            int next = in.read();
            assertThat(next).isNotNegative();
            head.append((char) next);
        }
        return head.toString();
    }

    private static void copy(Socket from, Socket to) {
        new Thread(() -> {
                    try {
                        from.getInputStream().transferTo(to.getOutputStream());
                    } catch (IOException closed) {
                        // The test is over.
                    }
                })
                .start();
    }
}
