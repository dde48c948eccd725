package dev.quoin.server.http;

import com.google.gson.JsonObject;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import java.util.Optional;
import java.util.function.Supplier;

/** {@code /version}. */
public final class VersionHandler {

    private final Supplier<Optional<Health>> health;

    public VersionHandler(Supplier<Optional<Health>> health) {
        this.health = health;
    }

    /** Answers the versions of the server and the cluster. */
    public void version(HttpRequest request, HttpResponder responder) {
        if (Responses.refusedMethod(request, responder)) {
            return;
        }
        Optional<Health> member = health.get();
        String server = member.map(Health::serverVersion).orElse("not_decided");
        String cluster = member.map(Health::clusterVersion)
                .filter(version -> !version.isEmpty())
                .orElse("not_decided");
        JsonObject versions = new JsonObject();
        versions.addProperty("etcdserver", server);
        versions.addProperty("etcdcluster", cluster);
        member.map(Health::storageVersion)
                .filter(version -> !version.isEmpty())
                .ifPresent(version -> versions.addProperty("storage", version));
        responder.respond(200, Responses.JSON, versions.toString());
    }
}
