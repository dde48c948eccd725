package dev.quoin.endpoint.connection;

import dev.quoin.gocompat.netty.Gate;
import dev.quoin.gocompat.os.OpenFileLimits;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import java.io.IOException;
import java.net.SocketOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the open connections of one kind of listener, and enables TCP keep-alive so that connections from dead hosts
 * are closed. Thread-safe.
 */
public final class ConnectionLimit {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);
    /** An idle gRPC connection over TLS takes about half of this. */
    private static final long HEAP_BYTES_EACH = 64 << 10;
    /** As in etcd. */
    private static final int KEEP_ALIVE_SECONDS = 30;

    private static final List<ChannelOption<Integer>> KEEP_ALIVE_TIMES = keepAliveTimes();
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String listener;
    private final int limit;
    private final Gate all;
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicLong warned = new AtomicLong(System.nanoTime() - WARNING_INTERVAL_NANOS);

    /** @param all tracks the connections of every listener, so that they can be closed together */
    public ConnectionLimit(String listener, int limit, Gate all) {
        this.listener = listener;
        this.limit = limit;
        this.all = all;
    }

    /**
     * Returns the number of client connections, which never take the descriptors of the store or of other listeners.
     *
     * @param configured the value of {@code --max-client-connections}; with 0, the heap decides
     */
    public static int forClients(int configured, long heapBytes, OpenFileLimits files) {
        if (configured > files.clientConnections()) {
            LOG.atWarn()
                    .addKeyValue("limit", files.clientConnections())
                    .addKeyValue("open-files-limit", files.total())
                    .log(
                            "--max-client-connections is lowered to leave files for the store; raise the limit on open files");
        }
        long wanted = configured > 0 ? configured : heapBytes / HEAP_BYTES_EACH;
        return (int) Math.max(1, Math.min(files.clientConnections(), wanted));
    }

    /**
     * Makes a listener that is not bound yet close the connections beyond the limit. The accepting thread does that itself: in the
     * queue of a busy event loop they would hold any number of descriptors.
     */
    public ServerChannel applyTo(ServerChannel listening) {
        listening.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext ctx, Object accepted) {
                Channel channel = (Channel) accepted;
                if (open.incrementAndGet() > limit) {
                    open.decrementAndGet();
                    warn();
                    var unused = ctx.channel().eventLoop().register(channel).addListener(ChannelFutureListener.CLOSE);
                } else {
                    var unused = channel.closeFuture().addListener(closed -> open.decrementAndGet());
                    ctx.fireChannelRead(channel);
                }
            }
        });
        return listening;
    }

    /** Registers a connection within the limit until it closes. */
    void admit(Channel channel) {
        if (channel instanceof SocketChannel) {
            keepAlive(channel);
        }
        all.admit(channel);
    }

    private static void keepAlive(Channel channel) {
        try {
            channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
            KEEP_ALIVE_TIMES.forEach(option -> channel.config().setOption(option, KEEP_ALIVE_SECONDS));
        } catch (io.netty.channel.ChannelException e) {
            LOG.debug("cannot enable TCP keep-alive; the connection is probably closed", e);
        }
    }

    private void warn() {
        long now = System.nanoTime();
        long last = warned.get();
        if (now - last >= WARNING_INTERVAL_NANOS && warned.compareAndSet(last, now)) {
            LOG.atWarn()
                    .addKeyValue("listener", listener)
                    .addKeyValue("limit", limit)
                    .log("too many connections; closing new ones"
                            + (listener.equals("client") ? " (see --max-client-connections)" : ""));
        }
    }

    /** Found by name, because not every system has them and not every container exports {@code jdk.net}. */
    @SuppressWarnings("unchecked") // the type is checked first
    private static List<ChannelOption<Integer>> keepAliveTimes() {
        List<ChannelOption<Integer>> options = new ArrayList<>();
        try (java.nio.channels.SocketChannel socket = java.nio.channels.SocketChannel.open()) {
            for (SocketOption<?> option : socket.supportedOptions()) {
                if (Set.of("TCP_KEEPIDLE", "TCP_KEEPINTERVAL").contains(option.name())
                        && option.type() == Integer.class) {
                    options.add(NioChannelOption.of((SocketOption<Integer>) option));
                }
            }
        } catch (IOException e) {
            LOG.debug("TCP keep-alive uses the system's intervals", e);
        }
        return List.copyOf(options);
    }
}
