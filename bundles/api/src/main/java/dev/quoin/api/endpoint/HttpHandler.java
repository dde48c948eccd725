package dev.quoin.api.endpoint;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Handles the HTTP requests for a set of paths. Register it as an OSGi service with the properties {@link #PATHS} and
 * {@link #LISTENERS}. Handlers can be added and removed while the ports stay open.
 *
 * <p>All methods are called on network event loops, possibly on several at once, and must not block.
 */
@ConsumerType
public interface HttpHandler {

    /**
     * The service property ({@code String[]}) that lists the handler's paths. A path that ends with {@code /} also
     * matches all paths below it. A request goes to the handler with the longest match, and among
     * handlers of the same path to the one with the highest {@code service.ranking}.
     */
    String PATHS = "quoin.http.paths";

    /**
     * The service property ({@code String[]}) that lists the listeners on which the handler serves: any of
     * {@code client}, {@code metrics} and {@code peer}.
     */
    String LISTENERS = "quoin.http.listeners";

    /**
     * Handles one request. The handler must respond exactly once, either in this call or later from any thread. This
     * method runs on an event loop and must not block. If it throws, the client gets status 500.
     */
    void handle(HttpRequest request, HttpResponder responder);

    /**
     * Returns whether a request on a client listener waits while the member starts. Only pages that tell nothing of the member's data,
     * such as health and metrics, return false. Called on an event loop, repeatedly while the request waits.
     */
    default boolean waitsForMember(HttpRequest head) {
        return true;
    }

    /**
     * Returns whether a service that this handler needs is currently missing. If so, and a bundle is being updated, the
     * endpoint delays the handler's requests on client listeners. It is called on an event loop, repeatedly while a
     * request waits.
     */
    default boolean lacksService() {
        return false;
    }

    /**
     * Returns whether a request may use the memory budget's reserve: a health check, a keep-alive, or a request that frees memory. Called on
     * an event loop.
     */
    default boolean isEssential(HttpRequest head) {
        return !waitsForMember(head);
    }

    /**
     * Sends the error response for a request that does not fit into the memory budget. The default is status 429 with
     * the reason as plain text; override it to use the error format of your protocol. It is called on an event loop.
     */
    default void refuse(HttpRequest head, HttpResponder responder, String reason) {
        responder.respond(429, "text/plain; charset=utf-8", reason + "\n");
    }
}
