package dev.quoin.api.endpoint;

import dev.quoin.api.memory.Charge;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Sends the response to one request, over HTTP/1.1 or HTTP/2. A handler may keep the responder and call it later from
 * any thread. A request that waits for its response occupies no thread and has no time limit.
 */
@ProviderType
public interface HttpResponder {
    /**
     * How many times a request is charged to {@link #memory}: as received, as parsed by its handler, and as a log entry
     * or a forwarded request.
     */
    int REQUEST_COPIES = 3;

    /** Sends a complete response, which ends the request. */
    void respond(int status, Map<String, String> headers, byte[] body);

    /** Sends a complete response with a text body in UTF-8, which ends the request. */
    default void respond(int status, String contentType, String body) {
        respond(status, Map.of("Content-Type", contentType), body.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Starts a response of unknown length. The caller writes to the returned body and then calls {@link HttpBody#end}.
     */
    HttpBody stream(int status, Map<String, String> headers);

    /**
     * Runs a task once, on the event loop, if the client goes away (or is disconnected) before the response has ended; also
     * if it is gone already. A long poll cancels its wait here. Several tasks may be registered.
     */
    void onDisconnect(Runnable task);

    /** Drops the connection (in HTTP/2, resets the stream), so that the client sees a partial response as an error. */
    void abort();

    /** Returns the request's path and query as the client sent them, not decoded; empty if that is not known. */
    String requestTarget();

    /**
     * Returns the request's charge against the memory budget. The endpoint closes it when the response is complete or
     * the client disconnects.
     *
     * <p>The charge covers {@link #REQUEST_COPIES} times the request's head and, unless it is streamed, its body. A
     * handler must add any other memory that it allocates or keeps. If that does not fit, the handler waits with
     * {@link Charge#addOrWait}, or calls {@link HttpHandler#refuse} if nothing has been written.
     */
    Charge memory();

    /**
     * Queues a task on the connection's event loop. Use it to resume a request
     * that has waited for memory. The task must not block.
     */
    void later(Runnable task);

    /** Returns whether the request came over TLS. */
    boolean secure();

    /**
     * Upgrades the connection to a WebSocket instead of sending a response. Call it only if {@link WebSocket#requested}
     * is true for the request. A malformed handshake is answered with status 400, and the listener is notified that the
     * socket is closed.
     *
     * @param headers extra headers for the 101 response, such as {@code Sec-WebSocket-Protocol}
     */
    WebSocket upgrade(Map<String, String> headers, WebSocket.Listener listener);

    /** The body of a streamed response, as returned by {@link HttpResponder#stream}. */
    @ProviderType
    interface HttpBody {

        /**
         * Sends the next part of the body.
         *
         * @return false if the caller should wait for {@link #onWritable} before it writes more
         */
        boolean write(byte[] part);

        /**
         * Sends several buffers in order, each from its position to its limit. The caller must not change their
         * contents afterwards.
         *
         * @return false if the caller should wait for {@link #onWritable} before it writes more
         */
        default boolean write(List<ByteBuffer> parts) {
            boolean more = true;
            for (ByteBuffer part : parts) {
                byte[] copy = new byte[part.remaining()];
                part.duplicate().get(copy);
                more = write(copy);
            }
            return more;
        }

        /**
         * Runs a task on the connection's event loop, where writing needs no switch of threads. It must not block.
         */
        void execute(Runnable task);

        /** Runs a task once, when the connection can accept more data or has closed. */
        void onWritable(Runnable task);

        /** Returns whether the client is still connected. */
        boolean open();

        /** Completes the response. Nothing may be written afterwards. */
        void end();
    }
}
