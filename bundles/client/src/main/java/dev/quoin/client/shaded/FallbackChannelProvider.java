package dev.quoin.client.shaded;

import dev.quoin.client.transport.bridge.Bridge;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannelBuilder;
import io.grpc.ManagedChannelProvider;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Lets an application that has no gRPC transport build channels of its own, for example for {@code Client.over}. It has the
 * lowest priority, so gRPC prefers any other transport that can work. gRPC also loads this class where the shaded transport is missing.
 */
public final class FallbackChannelProvider extends ManagedChannelProvider {
    private static final int ABOVE_NETTY = 6;

    @Override
    protected boolean isAvailable() {
        return ShadedTransport.find().isPresent();
    }

    @Override
    protected int priority() {
        return isNettyMismatched()
                        && find("io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder")
                                .isEmpty()
                ? ABOVE_NETTY
                : 0;
    }

    /** The client brings grpc-netty, which fails at its first call if the application has chosen an older Netty or another gRPC. */
    private static boolean isNettyMismatched() {
        Optional<Class<?>> transport = find("io.grpc.netty.NegotiationType");
        String api = ManagedChannelBuilder.class.getPackage().getImplementationVersion();
        boolean otherGrpc = transport
                .map(type -> type.getPackage().getImplementationVersion())
                .filter(version -> api != null && !version.equals(api))
                .isPresent();
        // This class moved from gRPC into Netty 4.2.
        boolean olderNetty = find("io.grpc.netty.NettyAdaptiveCumulator").isEmpty()
                && find("io.netty.handler.codec.AdaptiveCumulator").isEmpty();
        return transport.isPresent() && (otherGrpc || olderNetty);
    }

    private static Optional<Class<?>> find(String name) {
        try {
            return Optional.of(Class.forName(name, false, FallbackChannelProvider.class.getClassLoader()));
        } catch (ClassNotFoundException | LinkageError e) {
            return Optional.empty();
        }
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
