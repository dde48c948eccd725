package dev.quoin.client.shaded;

import dev.quoin.client.transport.Connector;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Collection;
import java.util.List;

/**
 * Lets an application that has no gRPC transport build channels of its own, for example for {@code Client.over}. It has the
 * lowest priority, so gRPC prefers any other transport. gRPC also loads this class where the shaded transport is missing.
 */
public final class FallbackChannelProvider extends io.grpc.ManagedChannelProvider {
    /** Returns whether the shaded transport is on the class path. */
    public static boolean hasShadedTransport() {
        try {
            // With boot delegation, a bundle may see the transport of another copy of the client.
            return Connector.class.isAssignableFrom(Class.forName("dev.quoin.shaded.transport.NettyConnector"));
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    @Override
    protected boolean isAvailable() {
        return hasShadedTransport();
    }

    @Override
    protected int priority() {
        return 0;
    }

    @Override
    protected io.grpc.ManagedChannelBuilder<?> builderForAddress(String host, int port) {
        return ChannelBuilderAdapter.of(host, port);
    }

    @Override
    protected io.grpc.ManagedChannelBuilder<?> builderForTarget(String target) {
        return ChannelBuilderAdapter.of(target);
    }

    @Override
    protected NewChannelBuilderResult newChannelBuilder(String target, io.grpc.ChannelCredentials credentials) {
        try {
            return NewChannelBuilderResult.channelBuilder(ChannelBuilderAdapter.of(target, credentials));
        } catch (UnsupportedOperationException e) {
            return NewChannelBuilderResult.error(String.valueOf(e.getMessage()));
        }
    }

    @Override
    protected Collection<Class<? extends SocketAddress>> getSupportedSocketAddressTypes() {
        return List.of(InetSocketAddress.class);
    }
}
