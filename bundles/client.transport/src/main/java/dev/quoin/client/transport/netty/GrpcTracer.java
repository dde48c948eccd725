package dev.quoin.client.transport.netty;

import dev.quoin.client.transport.bridge.BridgeTracer;
import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;

/** A tracer from beyond the bridge as a tracer of gRPC. */
final class GrpcTracer extends ClientStreamTracer {
    private final BridgeTracer tracer;

    private GrpcTracer(BridgeTracer tracer) {
        this.tracer = tracer;
    }

    static Factory factory(BridgeTracer.Factory tracers) {
        return new Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(StreamInfo info, Metadata headers) {
                return new GrpcTracer(tracers.create(added -> headers.merge(Conversions.toGrpc(added))));
            }
        };
    }

    @Override
    public void streamCreated(Attributes connection, Metadata headers) {
        headers.merge(Conversions.toGrpc(tracer.streamCreated(Conversions.toBridge(connection))));
    }

    @Override
    public void inboundHeaders(Metadata headers) {
        tracer.inboundHeaders(Conversions.toBridge(headers));
    }

    @Override
    public void inboundTrailers(Metadata trailers) {
        tracer.inboundTrailers(Conversions.toBridge(trailers));
    }

    @Override
    public void streamClosed(Status status) {
        tracer.streamClosed(Conversions.toBridge(status));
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
