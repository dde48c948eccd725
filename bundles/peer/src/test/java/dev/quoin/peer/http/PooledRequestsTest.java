package dev.quoin.peer.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.api.peertls.PeerTlsPolicy;
import dev.quoin.common.netty.Gate;
import dev.quoin.endpoint.PeerPort;
import dev.quoin.gocompat.net.ProxyRules;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class PooledRequestsTest {
    private static final int BURST = 256;

    private final List<Socket> accepted = new ArrayList<>();
    private final PeerLoops loops = PeerLoops.start();
    private final Dialer dialer = new Dialer(loops, TlsSource.of(null), new Gate(), new ProxyRules(Map.of()));
    private final PooledRequests requests = new PooledRequests(() -> dialer);
    private ServerSocket member;

    @BeforeEach
    void listen() throws IOException {
        member = new ServerSocket(0, 1_024, InetAddress.getLoopbackAddress());
        member.setSoTimeout(60_000);
    }

    @AfterEach
    void close() throws IOException {
        member.close();
        for (Socket connection : accepted) {
            connection.close();
        }
        loops.close();
    }

    @Test
    void reusesTheConnectionUntilTheOtherMemberClosesIt() throws Exception {
        CompletableFuture<PeerResponse> response = get("/first");
        try (Socket connection = member.accept()) {
            answer(connection, "/first", response);
            answer(connection, "/second", get("/second"));
            response = get("/third");
            assertThat(requestLine(connection)).isEqualTo("GET /third HTTP/1.1");
        }
        try (Socket connection = member.accept()) {
            answer(connection, "/third", response);
        }
    }

    @Test
    void aRequestDoesNotWaitBehindAnUnansweredOne() throws Exception {
        CompletableFuture<PeerResponse> slow = get("/slow");
        try (Socket first = member.accept()) {
            CompletableFuture<PeerResponse> quick = get("/quick");
            try (Socket second = member.accept()) {
                answer(second, "/quick", quick);
            }
            answer(first, "/slow", slow);
        }
    }

    @Test
    void aBurstBeginsFewTlsHandshakesAndSharesTheirFailure() throws Exception {
        AtomicInteger handshakes = new AtomicInteger();
        PeerTlsPolicy tls = PeerPort.observed(PeerPort.tls(Map.of()), port -> handshakes.incrementAndGet());
        Dialer secure = new Dialer(loops, TlsSource.of(tls), new Gate(), new ProxyRules(Map.of()));
        PooledRequests pooled = new PooledRequests(() -> secure);
        PeerRequest request = PeerRequest.get("https://127.0.0.1:" + member.getLocalPort(), "/", Duration.ofMinutes(5));
        List<CompletableFuture<PeerResponse>> responses =
                Stream.generate(() -> pooled.send(request)).limit(50).toList();
        member.close();
        for (CompletableFuture<PeerResponse> response : responses) {
            assertThatThrownBy(() -> response.get(60, SECONDS)).hasCauseInstanceOf(IOException.class);
        }
        assertThat(handshakes).hasValue(HandshakeLimit.INITIAL);
    }

    @Test
    void aBurstReusesAllConnectionsOfTheLastOne() throws Exception {
        List<CompletableFuture<PeerResponse>> responses = burst();
        acceptBurst();
        answerBurst(responses);
        answerBurst(burst());
    }

    @Test
    void requestsBeyondABurstWaitForItsConnectionsAndOtherPathsDoNot() throws Exception {
        burst();
        acceptBurst();
        CompletableFuture<PeerResponse> expired = get("/leases/internal", Duration.ofMillis(1));
        CompletableFuture<PeerResponse> next = get("/leases/internal");
        CompletableFuture<PeerResponse> last = get("/leases/internal");
        CompletableFuture<PeerResponse> other = get("/version");
        try (Socket connection = member.accept()) {
            answer(connection, "/version", other);
        }
        assertThatThrownBy(() -> expired.get(60, SECONDS)).hasMessageContaining("i/o timeout");
        respond(accepted.get(0), "/leases/internal");
        answer(accepted.get(0), "/leases/internal", next);
        answer(accepted.get(0), "/leases/internal", last);
    }

    @Test
    void renewalsMayHaveMoreConnectionsThanOtherRequests() throws Exception {
        List<CompletableFuture<PeerResponse>> responses =
                Stream.generate(() -> get("/leases")).limit(BURST + 1).toList();
        acceptBurst();
        try (Socket connection = member.accept()) {
            assertThat(requestLine(connection)).isEqualTo("GET /leases HTTP/1.1");
            assertThat(responses).noneMatch(CompletableFuture::isDone);
        }
    }

    @Test
    void closingFailsTheRequestsThatWait() throws Exception {
        burst();
        acceptBurst();
        CompletableFuture<PeerResponse> waiting = get("/leases/internal");
        requests.close();
        assertThat(waiting).isCompletedExceptionally();
    }

    private List<CompletableFuture<PeerResponse>> burst() {
        return Stream.generate(() -> get("/leases/internal")).limit(BURST).toList();
    }

    private void acceptBurst() throws IOException {
        while (accepted.size() < BURST) {
            Socket connection = member.accept();
            connection.setSoTimeout(60_000);
            accepted.add(connection);
        }
    }

    private void answerBurst(List<CompletableFuture<PeerResponse>> responses) throws Exception {
        for (Socket connection : accepted) {
            respond(connection, "/leases/internal");
        }
        for (CompletableFuture<PeerResponse> response : responses) {
            assertThat(response.get(60, SECONDS).status()).isEqualTo(200);
        }
    }

    private CompletableFuture<PeerResponse> get(String path) {
        return get(path, Duration.ofSeconds(60));
    }

    private CompletableFuture<PeerResponse> get(String path, Duration timeout) {
        return requests.send(PeerRequest.get("http://127.0.0.1:" + member.getLocalPort(), path, timeout));
    }

    private static void answer(Socket connection, String path, CompletableFuture<PeerResponse> response)
            throws Exception {
        respond(connection, path);
        assertThat(response.get(60, SECONDS).body()).asString(US_ASCII).isEqualTo(path);
    }

    private static void respond(Socket connection, String path) throws IOException {
        assertThat(requestLine(connection)).isEqualTo("GET " + path + " HTTP/1.1");
        String text = "HTTP/1.1 200 OK\r\nContent-Length: " + path.length() + "\r\n\r\n" + path;
        connection.getOutputStream().write(text.getBytes(US_ASCII));
    }

    /** Reads the whole head of a request. Null if the connection has ended. */
    private static String requestLine(Socket connection) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(connection.getInputStream(), US_ASCII));
        return in.lines()
                .takeWhile(line -> !line.isEmpty())
                .reduce((first, later) -> first)
                .orElse(null);
    }
}
