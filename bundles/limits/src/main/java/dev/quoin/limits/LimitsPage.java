package dev.quoin.limits;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.limits.LimitsFilter.PrefixLimit;
import dev.quoin.limits.LimitsFilter.UserLimit;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** {@code GET /quoin/limits}: the limits that this member enforces, and the sizes of their prefixes. For root. */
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
                responder.respond(200, "application/json", json(limits.filter).toString());
            }

            @Override
            public void failed(MemberException refusal) {
                refuse(responder, refusal);
            }
        });
    }

    private static JsonObject json(LimitsFilter filter) {
        JsonArray prefixes = new JsonArray();
        for (PrefixLimit limit : filter.prefixes()) {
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
        JsonArray users = new JsonArray();
        for (UserLimit limit : filter.users()) {
            JsonObject row = new JsonObject();
            row.addProperty("user", limit.user());
            row.addProperty("requestsPerSecond", limit.requests().perSecond());
            row.addProperty("watchers", limit.watchers());
            users.add(row);
        }
        JsonObject page = new JsonObject();
        page.add("prefixes", prefixes);
        page.add("users", users);
        return page;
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
