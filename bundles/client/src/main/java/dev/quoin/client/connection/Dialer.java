package dev.quoin.client.connection;

import dev.quoin.client.shaded.ShadedTransport;
import dev.quoin.client.transport.ChannelSettings;
import dev.quoin.client.transport.Connector;
import dev.quoin.client.transport.netty.NettyConnector;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Opens and closes the channels of one client. An application's class path has the shaded transport, which is independent of the
 * application's libraries. A framework and Quoin's tools lack it, and use the gRPC and Netty that Quoin ships.
 */
final class Dialer {
    private final Settings settings;
    private final Connector<ManagedChannel> connector;
    private final Map<ManagedChannel, Dialed> channels = new ConcurrentHashMap<>();

    /** The channels to one address share the count of dials. A channel's users are the clients that have it as an endpoint. */
    private record Dialed(EndpointAddress address, AtomicInteger dials, AtomicInteger users) {}

    Dialer(Settings settings, ThreadFactory threads, Executor blocking, Executor callbacks) {
        this.settings = settings;
        var shaded = ShadedTransport.find();
        connector = shaded.isPresent()
                ? ShadedTransport.connector(shaded.get(), threads, blocking, callbacks)
                : new NettyConnector(threads, blocking, callbacks);
    }

    ManagedChannel dial(EndpointAddress address) {
        return dial(address, new AtomicInteger());
    }

    boolean hasDialed(Channel channel) {
        return channels.containsKey(channel);
    }

    @Nullable
    ManagedChannel dialAgain(Channel channel) {
        Dialed earlier = channels.get(channel);
        return earlier == null ? null : dial(earlier.address(), earlier.dials());
    }

    private ManagedChannel dial(EndpointAddress address, AtomicInteger dials) {
        ManagedChannel channel = connector.open(new ChannelSettings(
                address.host(),
                address.port(),
                address.secure() ? settings.tls.get() : null,
                settings.proxyVariables,
                new ChannelSettings.KeepAlive(
                        settings.keepAliveTime, settings.keepAliveTimeout, settings.keepAliveWithoutCalls),
                settings.maxReceiveBytes,
                dials.getAndIncrement()));
        channels.put(channel, new Dialed(address, dials, new AtomicInteger(1)));
        return channel;
    }

    void share(Channel channel) {
        Dialed dialed = channels.get(channel);
        if (dialed != null) {
            dialed.users().incrementAndGet();
        }
    }

    void hangUp(Channel channel) {
        channels.keySet().removeIf(ManagedChannel::isTerminated);
        Dialed dialed = channels.get(channel);
        if (dialed != null && dialed.users().decrementAndGet() == 0) {
            ((ManagedChannel) channel).shutdown();
        }
    }

    void close(int secondsMax) throws InterruptedException {
        channels.keySet().forEach(ManagedChannel::shutdownNow);
        try {
            for (ManagedChannel channel : channels.keySet()) {
                channel.awaitTermination(connector.inEventLoop() ? 0 : secondsMax, TimeUnit.SECONDS);
            }
        } finally {
            connector.close(secondsMax);
        }
    }
}
