package dev.quoin.common.netty;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * A set of connections that can be cut: all are closed, and so is each new one until {@link #open}. Thread-safe.
 */
public final class Gate {
    private static final int CLOSE_MILLIS_MAX = 1_000;

    private final Set<Channel> open = ConcurrentHashMap.newKeySet();
    private volatile boolean cut;

    /** Adds a new connection, or closes it if the gate is cut. */
    public void admit(Channel channel) {
        open.add(channel);
        ChannelFuture unusedRemoval =
                channel.closeFuture().addListener((ChannelFutureListener) closed -> open.remove(closed.channel()));
        // Checked after the add, so that a concurrent cut either sees the channel or is seen here.
        if (cut) {
            ChannelFuture unusedClose = end(channel);
        }
    }

    public boolean isCut() {
        return cut;
    }

    /** Closes all connections and refuses new ones. Blocks until they are closed, so not for event loops. */
    public void cut() {
        long latest = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CLOSE_MILLIS_MAX);
        for (ChannelFuture ended : endAll()) {
            ended.awaitUninterruptibly(latest - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
    }

    /** As {@link #cut}, but does not wait: their event loops close them before anything that they are given later. */
    public List<ChannelFuture> endAll() {
        cut = true;
        return open.stream().map(Gate::end).toList();
    }

    /** Closes the open connections through their handlers, and still admits new ones. Does not wait. */
    public List<ChannelFuture> closeAll() {
        return open.stream().map(Channel::close).toList();
    }

    /** Closes the socket at once, bypassing handlers that would wait for a response or for calls to end. */
    private static ChannelFuture end(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        return first == null ? channel.close() : first.close();
    }

    /** Lets connections in again. */
    public void open() {
        cut = false;
    }
}
