package dev.quoin.peer.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.gocompat.net.ProxyRules;
import dev.quoin.gocompat.netty.Gate;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class PooledRequestsTest {
    private final PeerLoops loops = PeerLoops.start();
    private final Dialer dialer = new Dialer(loops, () -> null, new Gate(), new ProxyRules(Map.of()));
    private final PooledRequests requests = new PooledRequests(() -> dialer);
    private ServerSocket member;

    @BeforeEach
    void listen() throws IOException {
        member = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        member.setSoTimeout(60_000);
    }

    @AfterEach
    void close() throws IOException {
        member.close();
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

    private CompletableFuture<PeerResponse> get(String path) {
        return requests.send(
                PeerRequest.get("http://127.0.0.1:" + member.getLocalPort(), path, Duration.ofSeconds(60)));
    }

    private static void answer(Socket connection, String path, CompletableFuture<PeerResponse> response)
            throws Exception {
        assertThat(requestLine(connection)).isEqualTo("GET " + path + " HTTP/1.1");
        String text = "HTTP/1.1 200 OK\r\nContent-Length: " + path.length() + "\r\n\r\n" + path;
        connection.getOutputStream().write(text.getBytes(US_ASCII));
        assertThat(response.get(60, SECONDS).body()).asString(US_ASCII).isEqualTo(path);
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
