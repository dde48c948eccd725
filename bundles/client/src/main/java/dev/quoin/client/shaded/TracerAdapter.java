package dev.quoin.client.shaded;

import dev.quoin.client.transport.bridge.BridgeTracer;
import dev.quoin.client.transport.bridge.CallStatus;
import dev.quoin.client.transport.bridge.ConnectionAttributes;
import dev.quoin.client.transport.bridge.Header;
import dev.quoin.client.transport.netty.Conversions;
import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import java.util.List;

/** An application's stream tracer for the shaded transport. The client's own tracer decides whether a write may be sent again. */
final class TracerAdapter implements BridgeTracer {
    private final ClientStreamTracer tracer;

    private TracerAdapter(ClientStreamTracer tracer) {
        this.tracer = tracer;
    }

    static Factory factory(ClientStreamTracer.Factory tracers, CallOptions options) {
        return addHeaders -> {
            // gRPC's own retries are off, so every stream is a first attempt.
            var info = ClientStreamTracer.StreamInfo.newBuilder()
                    .setCallOptions(options)
                    .build();
            Metadata added = new Metadata();
            TracerAdapter adapter = new TracerAdapter(tracers.newClientStreamTracer(info, added));
            addHeaders.accept(Conversions.toBridge(added));
            return adapter;
        };
    }

    @Override
    public List<Header> streamCreated(ConnectionAttributes connection) {
        Metadata added = new Metadata();
        tracer.streamCreated(Conversions.toGrpc(connection), added);
        return Conversions.toBridge(added);
    }

    @Override
    public void inboundHeaders(List<Header> headers) {
        tracer.inboundHeaders(Conversions.toGrpc(headers));
    }

    @Override
    public void inboundTrailers(List<Header> trailers) {
        tracer.inboundTrailers(Conversions.toGrpc(trailers));
    }

    @Override
    public void streamClosed(CallStatus status) {
        tracer.streamClosed(Conversions.toGrpc(status));
    }

    @Override
    public void createPendingStream() {
        tracer.createPendingStream();
    }

    @Override
    public void outboundHeaders() {
        tracer.outboundHeaders();
    }

    @Override
    public void outboundMessage(int number) {
        tracer.outboundMessage(number);
    }

    @Override
    public void inboundMessage(int number) {
        tracer.inboundMessage(number);
    }

    @Override
    public void outboundMessageSent(int number, long wireBytes, long uncompressedBytes) {
        tracer.outboundMessageSent(number, wireBytes, uncompressedBytes);
    }

    @Override
    public void inboundMessageRead(int number, long wireBytes, long uncompressedBytes) {
        tracer.inboundMessageRead(number, wireBytes, uncompressedBytes);
    }

    @Override
    public void outboundWireSize(long bytes) {
        tracer.outboundWireSize(bytes);
    }

    @Override
    public void outboundUncompressedSize(long bytes) {
        tracer.outboundUncompressedSize(bytes);
    }

    @Override
    public void inboundWireSize(long bytes) {
        tracer.inboundWireSize(bytes);
    }

    @Override
    public void inboundUncompressedSize(long bytes) {
        tracer.inboundUncompressedSize(bytes);
    }
}
