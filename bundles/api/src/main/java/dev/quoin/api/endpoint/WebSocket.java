package dev.quoin.api.endpoint;

import java.util.Locale;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The server's end of a WebSocket (RFC 6455), from {@link HttpResponder#upgrade}. The endpoint joins fragments, answers pings
 * and limits a message to the size of a request body. It is thread-safe.
 */
@ProviderType
public interface WebSocket {

    /** Returns whether a request asks for an upgrade to WebSocket. */
    static boolean requested(HttpRequest request) {
        return request.header("upgrade").equalsIgnoreCase("websocket")
                && request.header("connection").toLowerCase(Locale.ROOT).contains("upgrade");
    }

    /**
     * Sends a text message that is encoded in UTF-8.
     *
     * @return false if the caller should wait for {@link #onWritable} before it sends more
     */
    boolean sendText(byte[] utf8);

    /**
     * Sends one fragment of a text message that is too large to hold in memory. No other message may be sent between
     * the first and the last fragment.
     *
     * @return false if the caller should wait for {@link #onWritable} before it sends more
     */
    boolean sendTextFragment(byte[] utf8, boolean first, boolean last);

    /**
     * Sends a binary message.
     *
     * @return false if the caller should wait for {@link #onWritable} before it sends more
     */
    boolean sendBinary(byte[] bytes);

    /** Runs a task once, on the event loop, when the connection can accept more data or has closed. */
    void onWritable(Runnable task);

    /** Returns whether the connection is still open. */
    boolean open();

    /** Sends a normal close frame after the messages sent so far, and closes the connection. */
    void close();

    /** Receives the client's messages. Called on one event loop, in order, and never from within {@code upgrade}. */
    @ConsumerType
    interface Listener {

        /**
         * Receives a complete text or binary message. The listener may keep the array, and must not block.
         *
         * @param resume the task to run once, on any thread, when a listener that returned false is ready for the next
         *     message
         * @return true to continue, or false to pause reading from the connection
         */
        boolean message(byte[] bytes, Runnable resume);

        /** The connection is closed, by either side, or the handshake failed. Called exactly once. */
        void closed();
    }
}
