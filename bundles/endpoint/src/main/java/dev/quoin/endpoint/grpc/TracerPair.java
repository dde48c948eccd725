package dev.quoin.endpoint.grpc;

import io.grpc.ServerStreamTracer;
import io.grpc.Status;

/** Forwards a call's message and close events to two tracers. */
final class TracerPair extends ServerStreamTracer {
    private final ServerStreamTracer first;
    private final ServerStreamTracer second;

    TracerPair(ServerStreamTracer first, ServerStreamTracer second) {
        this.first = first;
        this.second = second;
    }

    @Override
    public void inboundMessage(int number) {
        first.inboundMessage(number);
        second.inboundMessage(number);
    }

    @Override
    public void outboundMessage(int number) {
        first.outboundMessage(number);
        second.outboundMessage(number);
    }

    @Override
    public void inboundUncompressedSize(long bytes) {
        first.inboundUncompressedSize(bytes);
        second.inboundUncompressedSize(bytes);
    }

    @Override
    public void outboundUncompressedSize(long bytes) {
        first.outboundUncompressedSize(bytes);
        second.outboundUncompressedSize(bytes);
    }

    @Override
    public void streamClosed(Status status) {
        first.streamClosed(status);
        second.streamClosed(status);
    }
}
