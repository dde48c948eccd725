package dev.quoin.client.connection;

import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import java.util.function.LongConsumer;

/**
 * Records whether an attempt reached a connection, and reports each part of a response as it arrives. A channel that ignores tracers
 * counts as having sent it.
 */
final class SendTracer extends ClientStreamTracer.Factory {
    volatile boolean attached;
    volatile boolean sent;
    private final LongConsumer onBytes;

    SendTracer(LongConsumer onBytes) {
        this.onBytes = onBytes;
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
        attached = true;
        return new ClientStreamTracer() {
            @Override
            public void streamCreated(Attributes transport, Metadata requestHeaders) {
                sent = true;
            }

            @Override
            public void inboundWireSize(long bytes) {
                onBytes.accept(bytes);
            }
        };
    }
}
