package dev.quoin.client.transport.bridge;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** gRPC's {@code ClientCall}. */
public interface BridgeCall<Q, R> {
    void start(Listener<R> listener, List<Header> headers);

    void request(int count);

    void sendMessage(Q message);

    void halfClose();

    void cancel(@Nullable String message, @Nullable Throwable cause);

    /** Ends the call with this status. Unlike {@link #cancel}, it may be called while another thread sends a message. */
    void cancelContext(CallStatus status);

    boolean isReady();

    /** gRPC's {@code ClientCall.Listener}. */
    interface Listener<R> {
        void onHeaders(List<Header> headers);

        void onMessage(R message);

        void onReady();

        void onClose(CallStatus status, List<Header> trailers);
    }
}
