package dev.quoin.itests.support;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;

/** HTTP/1.1 requests. */
public final class Http {
    public static final HttpClient CLIENT = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();

    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(10);

    private Http() {}

    /** A request whose body is a form, unless the headers (names and values in turn) give another type. */
    public static HttpRequest request(String method, String url, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url))
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body))
                .timeout(Await.LIMIT);
        if (!body.isEmpty()) {
            request.setHeader("Content-Type", "application/x-www-form-urlencoded");
        }
        for (int i = 0; i < headers.length; i += 2) {
            request.setHeader(headers[i], headers[i + 1]);
        }
        return request.build();
    }

    public static HttpResponse<String> send(String method, String url, String body, String... headers)
            throws IOException {
        return send(request(method, url, body, headers));
    }

    /** The body of the response, whatever its status. */
    public static String get(String url) throws IOException {
        return send("GET", url, "").body();
    }

    /** The same for polling: empty if nobody listens, or if the response takes long. */
    public static Optional<String> tryGet(String url) {
        return poll(url).map(HttpResponse::body);
    }

    /** Whether a page answers with 200 soon. */
    public static boolean succeeds(String url) {
        return poll(url).filter(response -> response.statusCode() == 200).isPresent();
    }

    private static Optional<HttpResponse<String>> poll(String url) {
        try {
            return Optional.of(send(HttpRequest.newBuilder(URI.create(url))
                    .timeout(POLL_TIMEOUT)
                    .build()));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static HttpResponse<String> send(HttpRequest request) throws IOException {
        try {
            return CLIENT.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (InterruptedException e) {
            throw new AssertionError("interrupted", e);
        }
    }
}
