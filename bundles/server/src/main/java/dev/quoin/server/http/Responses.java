package dev.quoin.server.http;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/** Headers and error responses that the HTTP handlers share. */
public final class Responses {

    public static final String JSON = "application/json";
    public static final String TEXT = "text/plain; charset=utf-8";

    public static final String CLUSTER_ID = "X-Etcd-Cluster-ID";

    private Responses() {}

    /** Answers 405 and returns true unless the method is GET. */
    public static boolean refusedMethod(HttpRequest request, HttpResponder responder) {
        return refusedMethod(request, responder, "GET");
    }

    /** Answers 405 and returns true unless the request has this method. */
    public static boolean refusedMethod(HttpRequest request, HttpResponder responder, String method) {
        if (request.method().equals(method)) {
            return false;
        }
        refuse(responder, 405, Map.of("Allow", method), "Method Not Allowed");
        return true;
    }

    public static void notFound(HttpResponder responder) {
        refuse(responder, 404, Map.of(), "404 page not found");
    }

    /** Answers 200 to another member, with the cluster ID that it checks. */
    public static void ok(HttpResponder responder, String contentType, String clusterId, String body) {
        responder.respond(
                200, Map.of("Content-Type", contentType, CLUSTER_ID, clusterId), body.getBytes(StandardCharsets.UTF_8));
    }

    /** Answers an error as Go's {@code http.Error} does: one line of plain text, with {@code nosniff}. */
    public static void refuse(HttpResponder responder, int status, Map<String, String> more, String text) {
        Map<String, String> headers = new HashMap<>(more);
        headers.put("Content-Type", TEXT);
        headers.put("X-Content-Type-Options", "nosniff");
        responder.respond(status, headers, (text + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
