package dev.quoin.server.http;

import com.google.gson.JsonObject;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.server.EtcdError;
import java.util.Map;
import java.util.Optional;

/** {@code /version}. */
public final class VersionHandler {
    private VersionHandler() {}

    /** Answers the versions of the server and the cluster, or status 503 if they are not known. */
    public static void handle(HttpRequest request, HttpResponder responder, Optional<Versions> known) {
        if (Responses.refusedMethod(request, responder)) {
            return;
        }
        if (known.isEmpty()) {
            Responses.refuse(responder, 503, Map.of(), EtcdError.STOPPED.text());
            return;
        }
        Versions versions = known.get();
        JsonObject body = new JsonObject();
        body.addProperty("etcdserver", versions.server());
        body.addProperty("etcdcluster", versions.cluster().isEmpty() ? "not_decided" : versions.cluster());
        if (!versions.storage().isEmpty()) {
            body.addProperty("storage", versions.storage());
        }
        responder.respond(200, Responses.JSON, body.toString());
    }
}
