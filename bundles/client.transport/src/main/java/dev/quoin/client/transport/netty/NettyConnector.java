package dev.quoin.client.transport.netty;

import dev.quoin.client.transport.ChannelSettings;
import dev.quoin.client.transport.Connector;
import dev.quoin.gocompat.net.Address;
import dev.quoin.gocompat.net.ProxyRules;
import dev.quoin.gocompat.netty.ProxyHandlers;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadIoEventLoop;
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
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Opens gRPC channels on one Netty event loop. Name resolution and TLS classes load only if an endpoint needs them. */
public final class NettyConnector implements Connector<ManagedChannel> {
    private final Executor blocking;
    private final Executor callbacks;

    /** A group of loops would end on Netty's global thread, which outlives it. */
    private final EventLoop loop;

    /** Names are looked up on {@code blocking}, and the listeners of calls run on {@code callbacks}. */
    public NettyConnector(ThreadFactory threads, Executor blocking, Executor callbacks) {
        this.blocking = blocking;
        this.callbacks = callbacks;
        loop = new SingleThreadIoEventLoop(null, threads, NioIoHandler.newFactory());
    }

    @Override
    public ManagedChannel open(ChannelSettings settings) {
        NettyChannelBuilder builder = builderFor(settings)
                .eventLoopGroup(loop)
                .executor(callbacks)
                .offloadExecutor(blocking)
                .proxyDetector(target -> null)
                .disableRetry()
                .disableServiceConfigLookUp()
                .maxInboundMessageSize(settings.maxReceiveBytes());
        ChannelSettings.KeepAlive keepAlive = settings.keepAlive();
        if (!keepAlive.time().isZero()) {
            builder.keepAliveTime(keepAlive.time().toNanos(), TimeUnit.NANOSECONDS)
                    .keepAliveTimeout(Math.max(1, keepAlive.timeout().toNanos()), TimeUnit.NANOSECONDS)
                    .keepAliveWithoutCalls(keepAlive.withoutCalls());
        }
        if (settings.tls() != null) {
            Http2Tls.apply(builder, settings.tls());
        } else {
            builder.usePlaintext();
        }
        return builder.build();
    }

    @SuppressWarnings("deprecation") // the only way to give one channel a resolver without registering it for the JVM
    private NettyChannelBuilder builderFor(ChannelSettings settings) {
        if (settings.port() == ChannelSettings.UNIX) {
            // etcd's own sockets are called host:port, and their certificates name that host.
            String name = settings.host().substring(settings.host().lastIndexOf('/') + 1);
            return NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(settings.host()))
                    .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
                    .withOption(ChannelOption.SO_KEEPALIVE, null)
                    .overrideAuthority(name.matches("[\\w.-]+:\\d{1,5}") ? name : "localhost");
        }
        // For Go's gRPC every target is an https URL, with TLS or without.
        Address target = new Address("https", settings.host().replaceFirst("%.*", ""), settings.port());
        ProxyRules.Proxy proxy = proxy(settings, target);
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(settings.host());
        if (proxy == null && literal != null && !settings.host().contains("%")) {
            return NettyChannelBuilder.forAddress(new InetSocketAddress(literal, settings.port()))
                    .channelType(NioSocketChannel.class, InetSocketAddress.class);
        }
        return NettyChannelBuilder.forTarget("etcd:///member")
                .nameResolverFactory(
                        proxy == null
                                ? HostResolver.of(
                                        settings.host(),
                                        settings.port(),
                                        target.authority(),
                                        settings.firstAddress(),
                                        blocking)
                                : HostResolver.of(
                                        proxy.host(),
                                        proxy.port(),
                                        target.authority(),
                                        settings.firstAddress(),
                                        blocking))
                .channelFactory(() -> socket(proxy, target), InetSocketAddress.class);
    }

    private static ProxyRules.@Nullable Proxy proxy(ChannelSettings settings, Address target) {
        try {
            return new ProxyRules(settings.proxyVariables()).of(target);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static NioSocketChannel socket(ProxyRules.@Nullable Proxy proxy, Address target) {
        NioSocketChannel channel = new NioSocketChannel();
        if (proxy != null) {
            ProxyHandlers.tunnel(channel, proxy, target.authority());
            var unused = ProxyHandlers.opened(channel).whenComplete((open, failure) -> {
                if (failure != null && channel.isActive()) {
                    // gRPC's handlers report it and close the channel.
                    channel.pipeline().firstContext().fireExceptionCaught(failure);
                }
            });
        }
        return channel;
    }

    @Override
    public boolean inEventLoop() {
        return loop.inEventLoop();
    }

    @Override
    public void close(int secondsMax) throws InterruptedException {
        var terminated = loop.shutdownGracefully(0, secondsMax, TimeUnit.SECONDS);
        if (!inEventLoop()) {
            terminated.await(secondsMax, TimeUnit.SECONDS);
        }
    }

    /** A class of its own, so that a plaintext client does not load it. */
    private static final class Http2Tls {
        static void apply(NettyChannelBuilder builder, ChannelSettings.Tls tls) {
            builder.sslContext(new JdkSslContext(
                    tls.context(),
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
            if (tls.serverName() != null) {
                builder.overrideAuthority(tls.serverName());
            }
        }
    }
}
