package dev.quoin.client.shaded;

import dev.quoin.shaded.io.grpc.Attributes;
import dev.quoin.shaded.io.grpc.ClientStreamTracer;
import dev.quoin.shaded.io.grpc.Metadata;
import dev.quoin.shaded.io.grpc.Status;

/** An application's stream tracer as a shaded one. The client's own tracer decides whether a write may be sent again. */
final class TracerAdapter extends ClientStreamTracer {
    private final io.grpc.ClientStreamTracer tracer;

    private TracerAdapter(io.grpc.ClientStreamTracer tracer) {
        this.tracer = tracer;
    }

    static Factory factory(io.grpc.ClientStreamTracer.Factory tracers, io.grpc.CallOptions options) {
        return new Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(StreamInfo shadedInfo, Metadata headers) {
                // gRPC's own retries are off, so every stream is a first attempt.
                var info = io.grpc.ClientStreamTracer.StreamInfo.newBuilder()
                        .setCallOptions(options)
                        .build();
                io.grpc.Metadata added = new io.grpc.Metadata();
                TracerAdapter adapter = new TracerAdapter(tracers.newClientStreamTracer(info, added));
                headers.merge(Conversions.toShaded(added));
                return adapter;
            }
        };
    }

    /** A tracer can add headers, such as a trace's id. It is not shown the others, which would be copied twice for every call. */
    @Override
    public void streamCreated(Attributes transport, Metadata headers) {
        io.grpc.Metadata added = new io.grpc.Metadata();
        tracer.streamCreated(Conversions.fromShaded(transport), added);
        headers.merge(Conversions.toShaded(added));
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
    public void inboundHeaders(Metadata headers) {
        tracer.inboundHeaders(Conversions.fromShaded(headers));
    }

    @Override
    public void inboundTrailers(Metadata trailers) {
        tracer.inboundTrailers(Conversions.fromShaded(trailers));
    }

    @Override
    public void streamClosed(Status status) {
        tracer.streamClosed(Conversions.fromShaded(status));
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
