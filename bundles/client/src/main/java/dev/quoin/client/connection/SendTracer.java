package dev.quoin.client.connection;

import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;

/**
 * Records whether an attempt reached a connection, and when a large part of a response last arrived. A channel that ignores tracers
 * counts as having sent it.
 */
final class SendTracer extends ClientStreamTracer.Factory {
    /** A stalled member still sends small responses, such as the one to a watcher's creation. No probe waits behind those. */
    static final int LARGE_PART_BYTES = 256;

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
                long now = System.nanoTime();
                endpoint.lastResponse = now;
                if (bytes >= LARGE_PART_BYTES) {
                    lastReceived = now;
                }
            }
        };
    }
}
