package dev.quoin.api.endpoint;

import dev.quoin.api.memory.Charge;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Takes the response to one request, over HTTP/1.1 or HTTP/2. Any thread, at any later time: a request that waits holds no
 * thread and has no time limit.
 */
@ProviderType
public interface HttpResponder {
    /**
     * How many times a request is charged to {@link #memory}: as received, as parsed by its handler, and as a log entry
     * or a forwarded request.
     */
    int REQUEST_COPIES = 3;

    /** Answers and ends. */
    void respond(int status, Map<String, String> headers, byte[] body);

    /** Answers with text of a content type and ends. */
    default void respond(int status, String contentType, String body) {
        respond(status, Map.of("Content-Type", contentType), body.getBytes(StandardCharsets.UTF_8));
    }

    /** Begins an answer of unknown length. */
    HttpBody stream(int status, Map<String, String> headers);

    /**
     * Runs a task once, on the event loop, if the client goes away (or is disconnected) before the response has ended; also
     * if it is gone already. A long poll cancels its wait here. Several tasks may be registered.
     */
    default void onDisconnect(Runnable task) {}

    /** Drops the connection (in HTTP/2, resets the stream), so that the client sees a partial response as an error. */
    default void abort() {}

    /** The request's path and query as the client sent them, not decoded; empty where that is not known. */
    default String requestTarget() {
        return "";
    }

    /**
     * The request's part of the memory budget, which is given back when the response has been given or the client is gone. It
     * covers {@link #REQUEST_COPIES} times the request's head and, unless the body comes in parts, its body. A handler adds what else it builds or
     * keeps. Where that does not fit it waits ({@link Charge#addOrWait}), or answers {@link HttpHandler#refuse} if nothing has been
     * written.
     */
    default Charge memory() {
        return Charge.uncounted();
    }

    /** Runs a task on the connection's event loop, later; at once where there is none. For a request that has waited for memory. */
    default void later(Runnable task) {
        task.run();
    }

    /** Whether the request came over TLS. */
    default boolean secure() {
        return false;
    }

    /**
     * Accepts a request for which {@link WebSocket#requested} holds, instead of a response. A malformed handshake is
     * answered with status 400, and the listener is notified that the socket is closed.
     *
     * @param headers added to the response 101, for example {@code Sec-WebSocket-Protocol}
     */
    default WebSocket upgrade(Map<String, String> headers, WebSocket.Listener listener) {
        throw new UnsupportedOperationException("this responder cannot upgrade to WebSocket");
    }

    /** The rest of an answer. */
    @ProviderType
    interface HttpBody {

        /** Sends a part; false where the caller should wait for {@link #onWritable}. */
        boolean write(byte[] part);

        /**
         * Sends several parts, each from its position to its limit, in order and at once; otherwise as {@link
         * #write(byte[])}. What they hold must not change afterwards.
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

        /** Runs a task where {@link #write} costs no hand-over: on the connection's event loop, if there is one. */
        default void execute(Runnable task) {
            task.run();
        }

        /** Runs a task once when the connection takes more, or when it is gone. */
        void onWritable(Runnable task);

        /** Whether the caller is still there. */
        boolean open();

        /** Ends the answer. */
        void end();
    }
}
