package dev.quoin.client.connection;

import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;

/**
 * Records whether an attempt reached a connection, and when a part of a response last arrived. A channel that ignores tracers
 * counts as having sent it.
 */
final class SendTracer extends ClientStreamTracer.Factory {
    volatile boolean attached;
    volatile boolean sent;
    volatile long lastReceived = System.nanoTime();
    private final Endpoint endpoint;

    SendTracer(Endpoint endpoint) {
        this.endpoint = endpoint;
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
                lastReceived = System.nanoTime();
                endpoint.lastResponse = lastReceived;
            }
        };
    }
}
