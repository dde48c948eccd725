package dev.quoin.itests.operations.torture;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** v2 requests to one member. A server error is a violation unless etcd sends it too, or the member lacks a bundle. */
final class V2Http {
    /** What etcd answers with status 500 when a proposal is lost in an election. */
    private static final Pattern NOT_COMMITTED =
            Pattern.compile("request timed out|leader changed|no leader|raft proposal dropped");

    private final Node node;
    private final HttpClient http;
    private final String user;

    /** An empty user sends no credentials. */
    V2Http(Node node, HttpClient http, String user) {
        this.node = node;
        this.http = http;
        this.user = user;
    }

    /** The answer has one of the expected statuses. */
    HttpResponse<String> send(String method, String path, String json, int... expected)
            throws Retry, InterruptedException {
        return send(request(method, path, json).timeout(Transport.TIMEOUT), expected);
    }

    /** A long poll, without a time-out. */
    HttpResponse<String> await(String path) throws Retry, InterruptedException {
        return send(request("GET", path, ""), 200, 400);
    }

    private HttpRequest.Builder request(String method, String path, String json) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(node.url() + "/v2/" + path))
                .method(method, HttpRequest.BodyPublishers.ofString(json));
        if (!json.isEmpty()) {
            request.header("Content-Type", "application/json");
        }
        if (!user.isEmpty()) {
            request.header(
                    "Authorization",
                    "Basic " + Base64.getEncoder().encodeToString((user + ":" + Session.PASSWORD).getBytes(UTF_8)));
        }
        return request;
    }

    private HttpResponse<String> send(HttpRequest.Builder request, int... expected) throws Retry, InterruptedException {
        BooleanSupplier lackedBundle = node.lackedBundle();
        HttpResponse<String> response;
        try {
            response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw Retry.after(e);
        }
        int status = response.statusCode();
        if (IntStream.of(expected).anyMatch(each -> each == status)) {
            return response;
        }
        String answer = status + " " + response.body().strip();
        if ((status == 503 && lackedBundle.getAsBoolean())
                || (status == 500 && NOT_COMMITTED.matcher(answer).find())) {
            throw new Retry(answer, true);
        }
        throw new AssertionError(response.request() + " was answered " + answer);
    }
}
