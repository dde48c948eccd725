package dev.quoin.client.connection;

import dev.quoin.client.shaded.ShadedTransport;
import dev.quoin.client.transport.ChannelSettings;
import dev.quoin.client.transport.Connector;
import dev.quoin.client.transport.netty.NettyConnector;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Opens and closes the channels of one client. An application's class path has the shaded transport, which is independent of the
 * application's libraries. A framework and Quoin's tools lack it, and use the gRPC and Netty that Quoin ships.
 */
final class Dialer {
    private final Settings settings;
    private final Connector<ManagedChannel> connector;
    private final List<ManagedChannel> channels = new CopyOnWriteArrayList<>();

    Dialer(Settings settings, ThreadFactory threads, Executor blocking, Executor callbacks) {
        this.settings = settings;
        var shaded = ShadedTransport.find();
        connector = shaded.isPresent()
                ? ShadedTransport.connector(shaded.get(), threads, blocking, callbacks)
                : new NettyConnector(threads, blocking, callbacks);
    }

    ManagedChannel dial(EndpointAddress address) {
        ManagedChannel channel = connector.open(new ChannelSettings(
                address.host(),
                address.port(),
                address.secure() ? settings.tls.get() : null,
                settings.proxyVariables,
                new ChannelSettings.KeepAlive(
                        settings.keepAliveTime, settings.keepAliveTimeout, settings.keepAliveWithoutCalls),
                settings.maxReceiveBytes));
        channels.add(channel);
        return channel;
    }

    void hangUp(Channel channel) {
        channels.removeIf(ManagedChannel::isTerminated);
        channels.stream().filter(channel::equals).forEach(ManagedChannel::shutdown);
    }

    void close(int secondsMax) throws InterruptedException {
        channels.forEach(ManagedChannel::shutdownNow);
        try {
            for (ManagedChannel channel : channels) {
                channel.awaitTermination(connector.inEventLoop() ? 0 : secondsMax, TimeUnit.SECONDS);
            }
        } finally {
            connector.close(secondsMax);
        }
    }
}
