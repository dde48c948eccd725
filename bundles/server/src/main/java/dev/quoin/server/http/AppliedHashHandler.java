package dev.quoin.server.http;

import com.google.gson.JsonObject;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.mvcc.RunningHash;
import dev.quoin.server.apply.AppliedHashes;
import dev.quoin.server.apply.AppliedHashes.Applied;
import dev.quoin.server.membership.ProtocolVersions;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * {@code /quoin/hash?index=N} on the peer port: this member's {@link RunningHash} after entry N. 409 before the entry is
 * applied, 410 if its hash is no longer kept. etcd has no such page.
 */
final class AppliedHashHandler {

    static final String PATH = "/quoin/hash";

    private final AppliedHashes hashes;
    private final ClusterCheck cluster;

    AppliedHashHandler(AppliedHashes hashes, ClusterCheck cluster) {
        this.hashes = hashes;
        this.cluster = cluster;
    }

    /** Runs on an event loop. */
    void handle(HttpRequest request, HttpResponder responder) {
        if (Responses.refusedMethod(request, responder) || cluster.refuses(request, responder)) {
            return;
        }
        long index;
        try {
            index = Long.parseLong(request.parameter("index"));
        } catch (NumberFormatException e) {
            index = 0;
        }
        if (index <= 0) {
            Responses.refuse(
                    responder,
                    400,
                    Map.of(ProtocolVersions.HEADER, Integer.toString(ProtocolVersions.CURRENT)),
                    "index is not a positive number");
            return;
        }
        Applied found = hashes.at(index);
        if (found != null) {
            byte[] body = json(found).getBytes(StandardCharsets.UTF_8);
            responder.respond(200, Map.of("Content-Type", Responses.JSON, Responses.CLUSTER_ID, cluster.id()), body);
        } else if (index > hashes.last()) {
            Responses.refuse(responder, 409, Map.of(), "not applied yet");
        } else {
            Responses.refuse(responder, 410, Map.of(), "not remembered any more");
        }
    }

    private static String json(Applied applied) {
        RunningHash hash = applied.hash();
        JsonObject object = new JsonObject();
        object.addProperty("index", applied.index());
        object.addProperty("revision", hash.revision());
        object.addProperty("live_high", Long.toHexString(hash.liveHigh()));
        object.addProperty("live_low", Long.toHexString(hash.liveLow()));
        object.addProperty("since", hash.since());
        object.addProperty("written_high", Long.toHexString(hash.writtenHigh()));
        object.addProperty("written_low", Long.toHexString(hash.writtenLow()));
        return object.toString();
    }
}
