package dev.quoin.v2.keys;

import dev.quoin.api.v2store.V2Exception;
import dev.quoin.gocompat.json.JsonOutput;
import dev.quoin.v2.http.Exchange;
import dev.quoin.v2.http.HttpError;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** etcd's error responses of {@code /v2/keys}. */
public final class KeyErrors {

    private static final Logger LOG = LoggerFactory.getLogger(KeyErrors.class);

    private KeyErrors() {}

    /** Answers 503. */
    public static void unavailable(Exchange exchange, String reason) {
        send(exchange, 503, internal(reason));
    }

    static void unauthorized(Exchange exchange) {
        send(exchange, new V2Exception(110, "The request requires user authentication", "Insufficient credentials", 0));
    }

    static void send(Exchange exchange, Throwable failure) {
        if (exchange.abortedBy(failure)) {
            return;
        }
        Throwable cause = HttpError.unwrap(failure);
        if (cause instanceof RuntimeException) {
            LOG.atWarn().setCause(cause).log("unexpected v2 response error");
        }
        send(exchange, status(cause), cause instanceof V2Exception error ? error : internal(cause.getMessage()));
    }

    static int status(Throwable failure) {
        Throwable cause = HttpError.unwrap(failure);
        if (cause instanceof V2Exception error) {
            return switch (error.code()) {
                case 100 -> 404;
                case 102, 108 -> 403;
                case 101, 105 -> 412;
                case 110 -> 401;
                case 300, 301 -> 500;
                default -> 400;
            };
        }
        return cause instanceof HttpError error ? error.status() : 500;
    }

    private static V2Exception internal(@Nullable String cause) {
        return new V2Exception(300, "Raft Internal Error", Objects.requireNonNullElse(cause, ""), 0);
    }

    private static void send(Exchange exchange, int status, V2Exception error) {
        JsonOutput json = new JsonOutput().begin('{');
        json.field("errorCode", error.code()).field("message", String.valueOf(error.getMessage()));
        String cause = EventEncoder.withoutRoot(error.details());
        if (!cause.isEmpty()) {
            json.field("cause", cause);
        }
        json.field("index", error.index()).end('}').newline();
        exchange.json().header("X-Etcd-Index", Long.toUnsignedString(error.index()));
        exchange.respond(status, json.take());
    }
}
