package dev.quoin.server.http;

import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreFiles;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Supplier;

/**
 * {@code /quoin/store} on the peer port: the format of this member's {@linkplain StoreFiles store files}, or 404 if its
 * engine has none. A leader with the same format sends its own files instead of a bbolt file. etcd has no such path.
 */
final class StoreFormatHandler {

    public static final String PATH = "/quoin/store";

    private final Supplier<StateStore> store;
    private final ClusterCheck cluster;

    StoreFormatHandler(Supplier<StateStore> store, ClusterCheck cluster) {
        this.store = store;
        this.cluster = cluster;
    }

    /** Called on an event loop. */
    void handle(HttpRequest request, HttpResponder responder) {
        if (Responses.refusedMethod(request, responder) || cluster.refuses(request, responder)) {
            return;
        }
        String format = store.get().fileFormat();
        if (format == null) {
            Responses.notFound(responder);
            return;
        }
        responder.respond(
                200,
                Map.of("Content-Type", Responses.TEXT, Responses.CLUSTER_ID, cluster.id()),
                (format + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
