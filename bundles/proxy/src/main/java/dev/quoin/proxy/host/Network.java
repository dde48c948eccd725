package dev.quoin.proxy.host;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Event loops of a proxy, and outgoing connections on them. Host names are resolved on other threads, since that blocks. */
public final class Network implements AutoCloseable {
    private static final int LOOKUP_THREADS = 4;
    private static final int CLOSE_SECONDS_MAX = 2;

    private final EventLoopGroup loops;
    private final ExecutorService lookups;
    private final io.netty.channel.group.ChannelGroup channels;

    public Network(String name, int threads) {
        loops = new MultiThreadIoEventLoopGroup(
                threads, new DefaultThreadFactory(name, true), NioIoHandler.newFactory());
        lookups = Executors.newFixedThreadPool(LOOKUP_THREADS, new DefaultThreadFactory(name + "-lookup", true));
        channels = new io.netty.channel.group.DefaultChannelGroup(ImmediateEventExecutor.INSTANCE, true);
    }

    public EventLoopGroup loops() {
        return loops;
    }

    /** Closes a channel with the network. A loop that ends while it is busy would leave it open. */
    public void track(Channel channel) {
        channels.add(channel);
    }

    /**
     * Connects to the first address of a host that accepts.
     *
     * @param timeoutMillis for each address; 0 for none
     * @return completes on the loop, with a channel that has an empty pipeline and does not read yet
     */
    public Promise<Channel> connect(EventLoop loop, String host, int port, int timeoutMillis) {
        return connect(loop, host, port, timeoutMillis, channel -> {});
    }

    /** As above, and prepares the channel of each attempt before it is connected. */
    public Promise<Channel> connect(
            EventLoop loop, String host, int port, int timeoutMillis, Consumer<Channel> prepare) {
        Promise<Channel> result = loop.newPromise();
        Bootstrap bootstrap = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .disableResolver()
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMillis)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        track(channel);
                        prepare.accept(channel);
                    }
                });
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        if (literal != null) {
            connect(bootstrap, List.of(literal).iterator(), port, result);
            return result;
        }
        Runnable lookup = () -> {
            try {
                connect(bootstrap, List.of(InetAddress.getAllByName(host)).iterator(), port, result);
            } catch (UnknownHostException e) {
                result.tryFailure(e);
            }
        };
        try {
            lookups.execute(lookup);
        } catch (RejectedExecutionException closed) {
            result.tryFailure(closed);
        }
        return result;
    }

    private static void connect(
            Bootstrap bootstrap, Iterator<InetAddress> addresses, int port, Promise<Channel> result) {
        ChannelFuture attempt;
        try {
            attempt = bootstrap.connect(new InetSocketAddress(addresses.next(), port));
        } catch (RuntimeException e) {
            // Thrown further, it would leave the promise open, or cancel the timer of the gateway's probes.
            result.tryFailure(e);
            return;
        }
        whenDone(attempt, () -> {
            if (attempt.isSuccess()) {
                result.trySuccess(attempt.channel());
            } else if (addresses.hasNext()) {
                connect(bootstrap, addresses, port, result);
            } else {
                result.tryFailure(attempt.cause());
            }
        });
    }

    /** Runs an action on the future's loop when it has succeeded or failed. */
    public static void whenDone(io.netty.util.concurrent.Future<?> future, Runnable action) {
        var unused = future.addListener(done -> action.run());
    }

    @Override
    public void close() {
        lookups.shutdownNow();
        channels.close().awaitUninterruptibly(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
    }
}
