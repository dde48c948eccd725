package dev.quoin.api.endpoint;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * An HTTP handler that can receive a request body in parts, for bodies that are too large to hold in memory. Register
 * it under the {@link HttpHandler} interface, with the same service properties.
 */
@ConsumerType
public interface StreamingHttpHandler extends HttpHandler {

    /**
     * Chooses how the body of a request is delivered. It is called on an event loop, before the body is read.
     *
     * @return true to stream the body through {@link #begin}, or false to receive all of it in {@link #handle}
     */
    boolean streams(HttpRequest head);

    /**
     * Starts a streamed request, and returns the receiver of its body. It is called on an event loop and must not
     * block.
     *
     * @param head the request, with an empty body
     */
    HttpUpload begin(HttpRequest head, HttpResponder responder);
}
