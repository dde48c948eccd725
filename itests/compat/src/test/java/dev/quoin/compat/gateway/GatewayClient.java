package dev.quoin.compat.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quoin.itests.support.Http;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** An HTTP/1.1 and WebSocket client of one server. */
final class GatewayClient {

    static final long PATIENCE_SECONDS = 60;

    private final String endpoint;

    GatewayClient(String endpoint) {
        this.endpoint = endpoint;
    }

    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    /** JSON from a text with single quotes, whose {@code %s} are the base64 of the arguments. */
    static String json(String template, String... bytes) {
        String text = template.replace('\'', '"');
        for (String value : bytes) {
            text = text.replaceFirst("%s", '"' + base64(value) + '"');
        }
        return text;
    }

    /** Waits until the member answers through the gateway. */
    void awaitGateway() {
        await().atMost(Duration.ofSeconds(PATIENCE_SECONDS))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> post("/v3/maintenance/status", "").statusCode() == 200);
    }

    HttpResponse<String> post(String path, String body, String... headers) throws IOException, InterruptedException {
        return post(path, body, HttpResponse.BodyHandlers.ofString(), headers);
    }

    <T> HttpResponse<T> post(String path, String body, HttpResponse.BodyHandler<T> reader, String... headers)
            throws IOException, InterruptedException {
        return Http.CLIENT.send(
                request(path, headers)
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                reader);
    }

    /** The body of a request that must succeed. */
    String ok(String path, String body, String... headers) throws IOException, InterruptedException {
        HttpResponse<String> response = post(path, body, headers);
        assertThat(response.statusCode()).as(response::body).isEqualTo(200);
        return response.body();
    }

    HttpResponse<byte[]> get(String path, String... headers) throws IOException, InterruptedException {
        return Http.CLIENT.send(request(path, headers).build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    private HttpRequest.Builder request(String path, String... headers) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(endpoint + path)).timeout(Duration.ofSeconds(PATIENCE_SECONDS));
        return headers.length == 0 ? request : request.headers(headers);
    }

    /** Opens a WebSocket; a token is passed as browsers pass it. */
    Socket open(String path, String token) throws Exception {
        Socket socket = new Socket();
        WebSocket.Builder builder = Http.CLIENT.newWebSocketBuilder();
        if (!token.isEmpty()) {
            builder.subprotocols("Bearer", token);
        }
        socket.connection = builder.buildAsync(URI.create(endpoint.replace("http", "ws") + path), socket)
                .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        return socket;
    }

    /** A WebSocket whose messages are queued, followed by {@link #CLOSED}. */
    static final class Socket implements WebSocket.Listener, AutoCloseable {
        static final String CLOSED = "(closed)";

        private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
        private final StringBuilder message = new StringBuilder();
        private WebSocket connection;

        void send(String text) throws Exception {
            connection.sendText(text, true).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        }

        String next() throws InterruptedException {
            return received.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
        }

        @Override
        public CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
            message.append(part);
            if (last) {
                received.add(message.toString());
                message.setLength(0);
            }
            socket.request(1);
            return null;
        }

        @Override
        public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            received.add(CLOSED);
            return null;
        }

        @Override
        public void onError(WebSocket socket, Throwable error) {
            received.add(error.toString());
        }

        @Override
        public void close() {
            connection.abort();
        }
    }
}
