package dev.quoin.client.shaded;

import dev.quoin.client.transport.bridge.Bridge;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannelBuilder;
import io.grpc.ManagedChannelProvider;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Collection;
import java.util.List;

/**
 * Lets an application that has no gRPC transport build channels of its own, for example for {@code Client.over}. It has the
 * lowest priority, so gRPC prefers any other transport. gRPC also loads this class where the shaded transport is missing.
 */
public final class FallbackChannelProvider extends ManagedChannelProvider {
    @Override
    protected boolean isAvailable() {
        return ShadedTransport.find().isPresent();
    }

    @Override
    protected int priority() {
        return 0;
    }

    @Override
    protected ManagedChannelBuilder<?> builderForAddress(String host, int port) {
        return new ChannelBuilderAdapter(bridge().forAddress(host, port));
    }

    @Override
    protected ManagedChannelBuilder<?> builderForTarget(String target) {
        return new ChannelBuilderAdapter(bridge().forTarget(target));
    }

    @Override
    protected NewChannelBuilderResult newChannelBuilder(String target, ChannelCredentials credentials) {
        try {
            return NewChannelBuilderResult.channelBuilder(ChannelBuilderAdapter.of(bridge(), target, credentials));
        } catch (UnsupportedOperationException e) {
            return NewChannelBuilderResult.error(String.valueOf(e.getMessage()));
        }
    }

    @Override
    protected Collection<Class<? extends SocketAddress>> getSupportedSocketAddressTypes() {
        return List.of(InetSocketAddress.class);
    }

    private static Bridge bridge() {
        return ShadedTransport.find().orElseThrow();
    }
}
