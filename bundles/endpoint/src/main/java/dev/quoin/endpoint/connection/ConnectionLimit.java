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
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the open connections of one kind of listener, and enables TCP keep-alive so that connections from dead hosts
 * are closed. Thread-safe.
 */
public final class ConnectionLimit {
    /** The limits of one member's kinds of listeners. */
    public record Kinds(ConnectionLimit client, ConnectionLimit peer, ConnectionLimit metrics) {}

    /** The limit of the peer listeners, and separately of the metrics listeners. */
    private static final int INTERNAL_MAX = 1_024;

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);
    /** An idle gRPC connection over TLS takes about half of this. */
    private static final long HEAP_BYTES_EACH = 64 << 10;
    /** As in etcd. */
    private static final int KEEP_ALIVE_SECONDS = 30;

    private static final List<ChannelOption<Integer>> KEEP_ALIVE_TIMES = keepAliveTimes();
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String listener;
    private final int limit;
    private final int reserved;
    private final Semaphore shared;
    private final Gate all;
    private final AtomicLong warned = new AtomicLong(System.nanoTime() - WARNING_INTERVAL_NANOS);

    /** Guarded by this. Each connection beyond {@link #reserved} holds a permit of {@link #shared}. */
    private int open;

    private ConnectionLimit(String listener, int limit, int reserved, Semaphore shared, Gate all) {
        this.listener = listener;
        this.limit = limit;
        this.reserved = reserved;
        this.shared = shared;
        this.all = all;
    }

    /**
     * Returns limits under which no kind takes the descriptors that are reserved for the store or for another kind.
     *
     * @param configured the value of {@code --max-client-connections}; with 0, the heap decides
     * @param all tracks the connections of every listener, so that they can be closed together
     */
    public static Kinds of(int configured, long heapBytes, OpenFileLimits files, Gate all) {
        int available = files.reservedForClients() + files.sharedConnections();
        if (configured > available) {
            LOG.atWarn()
                    .addKeyValue("limit", available)
                    .addKeyValue("open-files-limit", files.total())
                    .log(
                            "--max-client-connections is lowered to leave files for the store; raise the limit on open files");
        }
        int clients = configured > 0 ? configured : (int) Math.min(Integer.MAX_VALUE, heapBytes / HEAP_BYTES_EACH);
        Semaphore shared = new Semaphore(files.sharedConnections());
        return new Kinds(
                new ConnectionLimit("client", clients, files.reservedForClients(), shared, all),
                new ConnectionLimit("peer", INTERNAL_MAX, files.reservedForPeers(), shared, all),
                new ConnectionLimit("metrics", INTERNAL_MAX, files.reservedForMetrics(), shared, all));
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
                if (!acquire()) {
                    var unused = ctx.channel().eventLoop().register(channel).addListener(ChannelFutureListener.CLOSE);
                } else {
                    var unused = channel.closeFuture().addListener(closed -> release());
                    ctx.fireChannelRead(channel);
                }
            }
        });
        return listening;
    }

    /** Counts a new connection, or warns and returns false if there is no room for it. */
    boolean acquire() {
        int reached;
        synchronized (this) {
            if (open < limit && (open < reserved || shared.tryAcquire())) {
                open++;
                return true;
            }
            reached = open;
        }
        warn(reached);
        return false;
    }

    synchronized void release() {
        if (--open >= reserved) {
            shared.release();
        }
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

    private void warn(int reached) {
        long now = System.nanoTime();
        long last = warned.get();
        if (now - last >= WARNING_INTERVAL_NANOS && warned.compareAndSet(last, now)) {
            String flag = listener.equals("client") ? " (see --max-client-connections)" : "";
            LOG.atWarn()
                    .addKeyValue("listener", listener)
                    .addKeyValue("limit", reached)
                    .log("too many connections; closing new ones"
                            + (reached < limit ? " (raise the limit on open files)" : flag));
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
