package dev.quoin.api.endpoint;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Answers HTTP requests below certain paths. Registered as a service with {@link #PATHS} and {@link #LISTENERS}; comes and
 * goes while the ports stay open.
 */
@ConsumerType
public interface HttpHandler {

    /** Service property, {@code String[]}: paths; one that ends with {@code /} covers all below it. The longest wins. */
    String PATHS = "quoin.http.paths";

    /** Service property, {@code String[]}: which listeners, of {@code client}, {@code metrics}, {@code peer}. */
    String LISTENERS = "quoin.http.listeners";

    /**
     * Answers one request, now or later, exactly once. Called on an event loop: must not block. An exception becomes
     * status 500.
     */
    void handle(HttpRequest request, HttpResponder responder);

    /**
     * Whether a request on a client listener waits while the member starts. Only pages that tell nothing of the member's data,
     * such as health and metrics, return false. Called on an event loop, repeatedly while the request waits.
     */
    default boolean waitsForMember(HttpRequest head) {
        return true;
    }

    /**
     * Whether the handler lacks a service of another bundle. While a bundle is being updated, its requests on a client listener then
     * wait. Called on an event loop, repeatedly while a request waits.
     */
    default boolean lacksService() {
        return false;
    }

    /**
     * Whether a request may use the memory budget's reserve: a health check, a keep-alive, or a request that frees memory. Called on
     * an event loop.
     */
    default boolean isEssential(HttpRequest head) {
        return !waitsForMember(head);
    }

    /** Answers a request for which there is no memory, in the form of the handler's protocol. Called on an event loop. */
    default void refuse(HttpRequest head, HttpResponder responder, String reason) {
        responder.respond(429, "text/plain; charset=utf-8", reason + "\n");
    }
}
