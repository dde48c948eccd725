package dev.quoin.peer.http;

import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.peer.LocalPeer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/** Error responses in the format of Go's {@code http.Error}, with the headers that members check. */
public final class ErrorResponses {
    private ErrorResponses() {}

    /** Responds with 405. */
    public static void notAllowed(HttpResponder responder, String allowed) {
        respond(responder, 405, Map.of("Allow", allowed), "Method Not Allowed");
    }

    /** The cluster ID header, which every response except a 405 carries. */
    public static Map<String, String> headers(LocalPeer local) {
        return Map.of(RequestHead.CLUSTER_ID, Long.toHexString(local.clusterId()));
    }

    public static void respond(HttpResponder responder, int status, Map<String, String> headers, String text) {
        Map<String, String> all = new HashMap<>(headers);
        all.put("Content-Type", "text/plain; charset=utf-8");
        all.put("X-Content-Type-Options", "nosniff");
        responder.respond(status, all, (text + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
