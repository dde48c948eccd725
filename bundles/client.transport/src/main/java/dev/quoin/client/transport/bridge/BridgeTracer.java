package dev.quoin.client.transport.bridge;

import java.util.List;
import java.util.function.Consumer;

/**
 * gRPC's {@code ClientStreamTracer}. A tracer can add headers, such as a trace's id. It is not shown the others, which would be
 * copied twice for every call.
 */
public interface BridgeTracer {
    /** Returns the headers to add. */
    List<Header> streamCreated(ConnectionAttributes connection);

    void inboundHeaders(List<Header> headers);

    void inboundTrailers(List<Header> trailers);

    void streamClosed(CallStatus status);

    void createPendingStream();

    void outboundHeaders();

    void outboundMessage(int number);

    void inboundMessage(int number);

    void outboundMessageSent(int number, long wireBytes, long uncompressedBytes);

    void inboundMessageRead(int number, long wireBytes, long uncompressedBytes);

    void outboundWireSize(long bytes);

    void outboundUncompressedSize(long bytes);

    void inboundWireSize(long bytes);

    void inboundUncompressedSize(long bytes);

    /** Creates the tracer of one stream. */
    interface Factory {
        BridgeTracer create(Consumer<List<Header>> addHeaders);
    }
}
