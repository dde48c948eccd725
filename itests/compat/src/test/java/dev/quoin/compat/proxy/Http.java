package dev.quoin.compat.proxy;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Plain HTTP requests of the tests. */
final class Http {
    static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private Http() {}

    static HttpRequest request(String method, String url, String form) {
        return HttpRequest.newBuilder(URI.create(url))
                .method(method, HttpRequest.BodyPublishers.ofString(form))
                .header("Content-Type", "application/x-www-form-urlencoded")
                .timeout(Duration.ofSeconds(60))
                .build();
    }

    static HttpResponse<String> send(String method, String url, String form) throws IOException, InterruptedException {
        return CLIENT.send(request(method, url, form), HttpResponse.BodyHandlers.ofString());
    }

    static String get(String url) throws IOException, InterruptedException {
        return send("GET", url, "").body();
    }
}
