package dev.quoin.api.endpoint;

import java.util.Locale;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The server's end of a WebSocket (RFC 6455), from {@link HttpResponder#upgrade}. The endpoint joins fragments, answers pings
 * and limits a message to the size of a request body. Any thread.
 */
@ProviderType
public interface WebSocket {

    /** Whether a request asks for an upgrade to WebSocket. */
    static boolean requested(HttpRequest request) {
        return request.header("upgrade").equalsIgnoreCase("websocket")
                && request.header("connection").toLowerCase(Locale.ROOT).contains("upgrade");
    }

    /** Sends a text message, given in UTF-8; false where the caller should wait for {@link #onWritable}. */
    boolean sendText(byte[] utf8);

    /**
     * As {@link #sendText}, for a fragment of a message that is too large to hold whole. No other message may be sent until the
     * last fragment has been.
     */
    default boolean sendTextFragment(byte[] utf8, boolean first, boolean last) {
        throw new UnsupportedOperationException("this endpoint sends no fragments");
    }

    /** Sends a binary message; false where the caller should wait for {@link #onWritable}. */
    boolean sendBinary(byte[] bytes);

    /** Runs a task once, on the event loop, when the connection takes more or is gone. */
    void onWritable(Runnable task);

    /** Whether the connection is still open. */
    boolean open();

    /** Sends a normal close frame after the messages sent so far, and closes the connection. */
    void close();

    /** Receives the client's messages. Called on one event loop, in order, and never from within {@code upgrade}. */
    @ConsumerType
    interface Listener {

        /**
         * A whole text or binary message, the receiver's to keep. Must not block.
         *
         * @param resume where false was returned: to be run once, on any thread, when the next message may come
         * @return whether the next message may come at once; the connection is not read while it may not
         */
        boolean message(byte[] bytes, Runnable resume);

        /** The connection is closed, by either side, or the handshake failed. Called exactly once. */
        void closed();
    }
}
