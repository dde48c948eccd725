package dev.quoin.client.shaded;

import dev.quoin.client.transport.ChannelSettings;
import dev.quoin.client.transport.Connector;
import dev.quoin.shaded.io.grpc.ManagedChannel;
import dev.quoin.shaded.transport.NettyConnector;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/** Opens channels with the shaded transport, and returns them as channels of the application's gRPC API. */
public final class ShadedConnector implements Connector<io.grpc.ManagedChannel> {
    private final Connector<ManagedChannel> shaded;

    public ShadedConnector(ThreadFactory threads, Executor blocking, Executor callbacks) {
        shaded = new NettyConnector(threads, blocking, callbacks);
    }

    @Override
    public io.grpc.ManagedChannel open(ChannelSettings settings) {
        return new ChannelAdapter(shaded.open(settings), List.of());
    }

    @Override
    public boolean inEventLoop() {
        return shaded.inEventLoop();
    }

    @Override
    public void close(int secondsMax) throws InterruptedException {
        shaded.close(secondsMax);
    }
}
