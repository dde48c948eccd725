package dev.quoin.client;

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

    private static NettyChannelBuilder builderFor(EndpointAddress address) {
        if (address.port() == EndpointAddress.UNIX) {
            return NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(address.host()))
                    .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
                    .withOption(ChannelOption.SO_KEEPALIVE, null)
                    .overrideAuthority("localhost");
        }
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(address.host());
        NettyChannelBuilder builder = literal == null
                ? NettyChannelBuilder.forAddress(address.host(), address.port())
                : NettyChannelBuilder.forAddress(new InetSocketAddress(literal, address.port()));
        return builder.channelType(NioSocketChannel.class, InetSocketAddress.class);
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
