package dev.quoin.limits;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.api.server.WatchRequests;
import dev.quoin.limits.LimitsFilter.PrefixLimit;
import dev.quoin.limits.StoredLimits.OfUser;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** {@code GET /quoin/limits}: the limits that this member enforces, and their use. For root. */
final class LimitsPage {
    static final String PATH = "/quoin/limits";

    private LimitsPage() {}

    static void answer(HttpRequest request, HttpResponder responder, @Nullable MemberLimits limits) {
        if (!request.method().equals("GET")) {
            responder.respond(405, Map.of("Allow", "GET"), new byte[0]);
            return;
        }
        if (limits == null) {
            refuse(responder, new MemberException(EtcdError.STOPPED));
            return;
        }
        // A browser shows its certificate to this server on behalf of any page.
        String name = request.header("origin").isEmpty() ? request.commonName() : "";
        Caller caller = new Caller(request.header("authorization").replaceFirst("^Bearer +", ""), name);
        limits.member().auth().requireRoot(caller, PATH, new Reply<>() {
            @Override
            public void done(String user) {
                responder.respond(200, "application/json", json(limits).toString());
            }

            @Override
            public void failed(MemberException refusal) {
                refuse(responder, refusal);
            }
        });
    }

    private static JsonObject json(MemberLimits limits) {
        JsonArray prefixes = new JsonArray();
        for (PrefixLimit limit : limits.filter.prefixes()) {
            Size used = limit.used().get();
            JsonObject row = new JsonObject();
            row.addProperty(
                    "prefix", Base64.getEncoder().encodeToString(limit.prefix().toByteArray()));
            row.addProperty("keys", used.keys());
            row.addProperty("bytes", used.bytes());
            row.addProperty("maxKeys", limit.max().keys());
            row.addProperty("maxBytes", limit.max().bytes());
            prefixes.add(row);
        }
        StoredLimits stored = limits.filter.users.limits();
        JsonArray users = new JsonArray();
        stored.users().forEach((user, max) -> users.add(row(user, max.requestsPerSecond(), max.watchers())));
        JsonObject page = new JsonObject();
        page.add("prefixes", prefixes);
        page.add("users", users);
        OfUser defaults = stored.defaults();
        if (defaults != null) {
            page.add("default", row(null, defaults.requestsPerSecond(), defaults.watchers()));
        }
        JsonArray use = new JsonArray();
        WatchRequests watches = limits.member().watches();
        limits.filter.users.rates().forEach((user, rate) -> use.add(row(user, rate, watches.countOf(user))));
        if (!use.isEmpty()) {
            page.add("use", use);
        }
        return page;
    }

    private static JsonObject row(@Nullable String user, Number requestsPerSecond, long watchers) {
        JsonObject row = new JsonObject();
        if (user != null) {
            row.addProperty("user", user);
        }
        row.addProperty("requestsPerSecond", requestsPerSecond);
        row.addProperty("watchers", watchers);
        return row;
    }

    private static void refuse(HttpResponder responder, MemberException refusal) {
        int status =
                switch (refusal.code()) {
                    case PERMISSION_DENIED, FAILED_PRECONDITION -> 403;
                    case INVALID_ARGUMENT, UNAUTHENTICATED -> 401;
                    default -> 503;
                };
        JsonObject error = new JsonObject();
        error.addProperty("error", refusal.text());
        responder.respond(status, "application/json", error.toString());
    }
}
