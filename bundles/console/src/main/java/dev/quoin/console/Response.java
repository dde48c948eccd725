package dev.quoin.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.server.MemberException;
import java.util.Map;

/** A response of the console. Every one is sent with the security headers. */
@SuppressWarnings("ArrayRecordComponent") // handed through, never compared
record Response(int status, String type, byte[] body) {

    static final String JSON = "application/json";

    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
            + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'";

    /** @param value maps, lists, strings, numbers and booleans */
    static Response json(int status, Object value) {
        return new Response(status, JSON, new Gson().toJson(value).getBytes(UTF_8));
    }

    static Response error(int status, String message) {
        return json(status, Map.of("message", message));
    }

    static Response error(MemberException refusal) {
        int status =
                switch (refusal.code()) {
                    case PERMISSION_DENIED -> 403;
                    case INVALID_ARGUMENT, UNAUTHENTICATED -> 401;
                    case RESOURCE_EXHAUSTED -> 429;
                    default -> 503;
                };
        return error(status, refusal.text());
    }

    void send(HttpResponder responder) {
        responder.respond(status, headers(type), body);
    }

    static Map<String, String> headers(String type) {
        return Map.of(
                "Content-Type", type,
                "Content-Security-Policy", POLICY,
                "Cross-Origin-Resource-Policy", "same-origin",
                "X-Content-Type-Options", "nosniff",
                "Referrer-Policy", "same-origin",
                "Cache-Control", "no-store");
    }
}
