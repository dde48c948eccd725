package dev.quoin.client;

import dev.quoin.gocompat.net.Address;
import dev.quoin.gocompat.net.ProxyRules;
import dev.quoin.gocompat.netty.ProxyHandlers;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.InternalNettyChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Opens gRPC channels on one Netty event loop. Name resolution and TLS classes load only if an endpoint needs them. */
final class Dialer {
    private final ClientBuilder settings;
    private final Executor blocking;
    private final Executor callbacks;
    private final EventLoopGroup loop;
    private final List<ManagedChannel> channels = new CopyOnWriteArrayList<>();

    Dialer(ClientBuilder settings, ThreadFactory threads, Executor blocking, Executor callbacks) {
        this.settings = settings;
        this.blocking = blocking;
        this.callbacks = callbacks;
        loop = new MultiThreadIoEventLoopGroup(1, threads, NioIoHandler.newFactory());
    }

    ManagedChannel dial(EndpointAddress address) {
        NettyChannelBuilder builder = builderFor(address)
                .eventLoopGroup(loop)
                .executor(callbacks)
                .offloadExecutor(blocking)
                .proxyDetector(target -> null)
                .disableRetry()
                .disableServiceConfigLookUp()
                .maxInboundMessageSize(settings.maxReceiveBytes);
        InternalNettyChannelBuilder.setStatsEnabled(builder, false);
        InternalNettyChannelBuilder.setTracingEnabled(builder, false);
        if (!settings.keepAliveTime.isZero()) {
            builder.keepAliveTime(settings.keepAliveTime.toNanos(), TimeUnit.NANOSECONDS)
                    .keepAliveTimeout(Math.max(1, settings.keepAliveTimeout.toNanos()), TimeUnit.NANOSECONDS)
                    .keepAliveWithoutCalls(settings.keepAliveWithoutCalls);
        }
        if (address.secure()) {
            Http2Tls.apply(builder, settings.tls);
        } else {
            builder.usePlaintext();
        }
        ManagedChannel channel = builder.build();
        channels.add(channel);
        return channel;
    }

    void hangUp(Channel channel) {
        channels.removeIf(ManagedChannel::isTerminated);
        channels.stream().filter(channel::equals).forEach(ManagedChannel::shutdown);
    }

    @SuppressWarnings("deprecation") // the only way to give one channel a resolver without registering it for the JVM
    private NettyChannelBuilder builderFor(EndpointAddress address) {
        if (address.port() == EndpointAddress.UNIX) {
            // etcd's own sockets are called host:port, and their certificates name that host.
            String name = address.host().substring(address.host().lastIndexOf('/') + 1);
            return NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(address.host()))
                    .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
                    .withOption(ChannelOption.SO_KEEPALIVE, null)
                    .overrideAuthority(name.matches("[\\w.-]+:\\d{1,5}") ? name : "localhost");
        }
        // For Go's gRPC every target is an https URL, with TLS or without.
        Address target = new Address("https", address.host().replaceFirst("%.*", ""), address.port());
        ProxyRules.Proxy proxy = proxy(target);
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(address.host());
        if (proxy == null && literal != null && !address.host().contains("%")) {
            return NettyChannelBuilder.forAddress(new InetSocketAddress(literal, address.port()))
                    .channelType(NioSocketChannel.class, InetSocketAddress.class);
        }
        return NettyChannelBuilder.forTarget("etcd:///member")
                .nameResolverFactory(
                        proxy == null
                                ? HostResolver.of(address.host(), address.port(), target.authority(), blocking)
                                : HostResolver.of(proxy.host(), proxy.port(), target.authority(), blocking))
                .channelFactory(() -> socket(proxy, target), InetSocketAddress.class);
    }

    private ProxyRules.@Nullable Proxy proxy(Address target) {
        try {
            return new ProxyRules(settings.proxyVariables).of(target);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static NioSocketChannel socket(ProxyRules.@Nullable Proxy proxy, Address target) {
        NioSocketChannel channel = new NioSocketChannel();
        if (proxy != null) {
            Calls.onDone(ProxyHandlers.tunnel(channel, proxy, target.authority()), (open, failure) -> {
                if (failure != null && channel.isActive()) {
                    // gRPC's handlers report it and close the channel.
                    channel.pipeline().firstContext().fireExceptionCaught(failure);
                }
            });
        }
        return channel;
    }

    void close(int secondsMax) throws InterruptedException {
        channels.forEach(ManagedChannel::shutdownNow);
        boolean onLoop = loop.next().inEventLoop();
        try {
            for (ManagedChannel channel : channels) {
                channel.awaitTermination(onLoop ? 0 : secondsMax, TimeUnit.SECONDS);
            }
        } finally {
            var terminated = loop.shutdownGracefully(0, secondsMax, TimeUnit.SECONDS);
            if (!onLoop) {
                terminated.await(secondsMax, TimeUnit.SECONDS);
            }
        }
    }

    /** A class of its own, so that a plaintext client does not load it. */
    private static final class Http2Tls {
        static void apply(NettyChannelBuilder builder, @Nullable ClientTls given) {
            ClientTls tls = given == null ? ClientTls.system() : given;
            builder.sslContext(new JdkSslContext(
                    tls.sslContext(),
                    true,
                    null,
                    IdentityCipherSuiteFilter.INSTANCE,
                    new ApplicationProtocolConfig(
                            ApplicationProtocolConfig.Protocol.ALPN,
                            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                            "h2"),
                    ClientAuth.NONE,
                    null,
                    false));
            tls.serverName().ifPresent(builder::overrideAuthority);
        }
    }
}
