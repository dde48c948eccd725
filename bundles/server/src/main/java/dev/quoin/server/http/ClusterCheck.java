package dev.quoin.server.http;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import java.util.List;
import java.util.Map;

/**
 * Refuses a request whose {@code X-Etcd-Cluster-ID} names another cluster, as etcd does.
 *
 * @param id this member's cluster, in hexadecimal digits
 */
record ClusterCheck(String id) {

    /** Answers 412 and returns true if the request is from another cluster. */
    boolean refuses(HttpRequest request, HttpResponder responder) {
        List<String> named = request.headers().getOrDefault("x-etcd-cluster-id", List.of());
        if (named.isEmpty() || named.get(0).equals(id)) {
            return false;
        }
        Responses.refuse(responder, 412, Map.of(), "cluster ID mismatch");
        return true;
    }
}
