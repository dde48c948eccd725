package dev.quoin.endpoint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.endpoint.WebSocket;
import dev.quoin.calls.CallScope;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An echo handler and the JDK's WebSocket client. */
final class WebSocketTest {
    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private final CompletableFuture<WebSocket> accepted = new CompletableFuture<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private Running endpoint;

    @BeforeEach
    void listen() throws Exception {
        endpoint = new Running(Map.of("max-request-bytes", 0L));
        endpoint.paths.add(
                (request, responder) -> echo(responder), new CallScope(), List.of("/echo"), Set.of("client"));
    }

    @AfterEach
    void close() {
        endpoint.close();
    }

    @Test
    void messagesOfEveryLengthAndInFragmentsComeBack() throws Exception {
        java.net.http.WebSocket client = connect();
        assertThat(client.getSubprotocol()).isEqualTo("echo");
        for (int length : new int[] {0, 125, 126, 65_535, 65_536, 900_000}) {
            client.sendText("x".repeat(length), true).get();
            assertThat(next()).isEqualTo("x".repeat(length));
        }
        client.sendText("a", false).get();
        client.sendPing(ByteBuffer.allocate(1)).get();
        client.sendText("b", true).get();
        assertThat(List.of(next(), next())).containsExactly("pong", "ab");
        client.sendClose(1000, "").get();
        assertThat(next()).isEqualTo("close 1000");
        assertThat(closed.await(60, SECONDS)).isTrue();
    }

    @Test
    void fragmentsArriveAsOneMessage() throws Exception {
        connect();
        accepted.get().sendTextFragment("a".getBytes(UTF_8), true, false);
        accepted.get().sendTextFragment("b".getBytes(UTF_8), false, false);
        accepted.get().sendTextFragment("c".getBytes(UTF_8), false, true);
        assertThat(next()).isEqualTo("abc");
    }

    @Test
    void theServerClosesAfterWhatItSent() throws Exception {
        connect();
        accepted.get().sendText("last".getBytes(UTF_8));
        accepted.get().close();
        assertThat(List.of(next(), next())).containsExactly("last", "close 1000");
        assertThat(closed.await(60, SECONDS)).isTrue();
        assertThat(accepted.get().open()).isFalse();
    }

    @Test
    void aMessagePastTheLimitClosesTheSocket() throws Exception {
        java.net.http.WebSocket client = connect();
        client.sendText("x".repeat(1 << 20), false).get();
        client.sendText("x", true).get();
        assertThat(next()).isEqualTo("close 1009");
    }

    @Test
    void theListenerLearnsOfADroppedConnection() throws Exception {
        connect().abort();
        assertThat(closed.await(60, SECONDS)).isTrue();
    }

    @Test
    void aHandshakeWithoutAKeyIsAnswered400() throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), endpoint.grpcPort())) {
            socket.getOutputStream()
                    .write("GET /echo HTTP/1.1\r\nUpgrade: websocket\r\nConnection: upgrade, close\r\n\r\n"
                            .getBytes(UTF_8));
            assertThat(socket.getInputStream().readAllBytes()).asString(UTF_8).startsWith("HTTP/1.1 400 ");
        }
        assertThat(closed.await(60, SECONDS)).isTrue();
    }

    private void echo(HttpResponder responder) {
        accepted.complete(responder.upgrade(Map.of("Sec-WebSocket-Protocol", "echo"), new WebSocket.Listener() {
            @Override
            public boolean message(byte[] bytes, Runnable resume) {
                WebSocket socket = accepted.join();
                boolean more = socket.sendText(bytes);
                if (!more) {
                    socket.onWritable(resume);
                }
                return more;
            }

            @Override
            public void closed() {
                closed.countDown();
            }
        }));
    }

    private String next() throws InterruptedException {
        return String.valueOf(received.poll(60, SECONDS));
    }

    private java.net.http.WebSocket connect() throws Exception {
        return HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .subprotocols("echo")
                .buildAsync(URI.create("ws://127.0.0.1:" + endpoint.grpcPort() + "/echo"), new Client())
                .get(60, SECONDS);
    }

    private final class Client implements java.net.http.WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public void onOpen(java.net.http.WebSocket socket) {
            socket.request(Long.MAX_VALUE);
        }

        @Override
        public @Nullable CompletionStage<?> onText(java.net.http.WebSocket socket, CharSequence part, boolean last) {
            text.append(part);
            if (last) {
                received.add(text.toString());
                text.setLength(0);
            }
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onPong(java.net.http.WebSocket socket, ByteBuffer message) {
            received.add("pong");
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onClose(java.net.http.WebSocket socket, int status, String reason) {
            received.add("close " + status);
            return null;
        }
    }
}
