package dev.quoin.endpoint.connection;

import dev.quoin.api.metrics.Meters;
import dev.quoin.common.netty.Gate;
import dev.quoin.os.OpenFileLimits;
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
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the open connections of one kind of listener, and enables TCP keep-alive so that connections from dead hosts
 * are closed. Thread-safe.
 */
public final class ConnectionLimit {
    /** The limits of one member's kinds of listeners. */
    public record Kinds(ConnectionLimit client, ConnectionLimit peer, ConnectionLimit metrics) {
        /** Closes the sockets of all connections, without waiting for their requests. */
        public void endAll() {
            for (ConnectionLimit kind : List.of(client, peer, metrics)) {
                var unused = kind.connections.endAll();
            }
        }
    }

    /** The limit of the peer listeners, and separately of the metrics listeners. */
    private static final int INTERNAL_MAX = 1_024;

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);
    /** As in etcd. */
    private static final int KEEP_ALIVE_SECONDS = 30;

    private static final List<ChannelOption<Integer>> KEEP_ALIVE_TIMES = keepAliveTimes();
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ListenerMeters meters;
    private final int limit;
    private final HeapShare heap;
    private final int reserved;
    private final Semaphore shared;
    private final Gate connections = new Gate();
    private final @Nullable ProbeConnections probes;
    private final AtomicLong warned = new AtomicLong(System.nanoTime() - WARNING_INTERVAL_NANOS);

    /** Guarded by this. Each connection beyond {@link #reserved} holds a permit of {@link #shared}. */
    private int open;

    private ConnectionLimit(
            ListenerMeters meters,
            int limit,
            HeapShare heap,
            int reserved,
            Semaphore shared,
            @Nullable ProbeConnections probes) {
        this.meters = meters;
        this.heap = heap;
        this.limit = limit;
        this.reserved = reserved;
        this.shared = shared;
        this.probes = probes;
    }

    private static ConnectionLimit internal(ListenerMeters meters, int reserved, Semaphore shared) {
        HeapShare unlimited = new HeapShare(Long.MAX_VALUE, () -> 0, meters);
        return new ConnectionLimit(meters, INTERNAL_MAX, unlimited, reserved, shared, null);
    }

    /**
     * Returns limits under which no kind takes the descriptors that are reserved for the store or for another kind.
     *
     * @param configured the value of {@code --max-client-connections}; with 0, connections may take {@code shareBytes} of the heap
     * @param spareHeapBytes the heap from which they may borrow beyond that
     */
    public static Kinds of(
            int configured,
            long shareBytes,
            LongSupplier spareHeapBytes,
            OpenFileLimits files,
            Supplier<Meters> meters) {
        int available = files.reservedForClients() + files.sharedConnections();
        if (configured > available) {
            LOG.atWarn()
                    .addKeyValue("limit", available)
                    .addKeyValue("open-files-limit", files.total())
                    .log(
                            "--max-client-connections is lowered to leave files for the store; raise the limit on open files");
        }
        int clients = configured > 0 ? configured : Integer.MAX_VALUE;
        long clientBytes = configured > 0 ? Long.MAX_VALUE : shareBytes;
        Semaphore shared = new Semaphore(files.sharedConnections());
        ConnectionLimit peer = internal(new ListenerMeters("peer", meters), files.reservedForPeers(), shared);
        ConnectionLimit metrics = internal(new ListenerMeters("metrics", meters), files.reservedForMetrics(), shared);
        ListenerMeters client = new ListenerMeters("client", meters);
        HeapShare heap = new HeapShare(clientBytes, spareHeapBytes, client);
        ProbeConnections probes = new ProbeConnections(metrics, files.reservedForMetrics() / 2);
        return new Kinds(
                new ConnectionLimit(client, clients, heap, files.reservedForClients(), shared, probes), peer, metrics);
    }

    public ListenerMeters meters() {
        return meters;
    }

    /** Closes each open connection once its requests have ended. HTTP/2 clients get a GOAWAY at once. Does not wait. */
    public void closeGracefully() {
        var unused = connections.closeAll();
    }

    /**
     * Makes a listener that is not bound yet close the connections beyond the limit. The accepting thread does that itself: in the
     * queue of a busy event loop they would hold any number of descriptors.
     */
    public ServerChannel applyTo(ServerChannel listening, boolean tls) {
        listening.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext ctx, Object accepted) {
                Channel channel = (Channel) accepted;
                if (acquire(tls)) {
                    var unused = channel.closeFuture().addListener(closed -> release(tls));
                    ctx.fireChannelRead(channel);
                    heap.track(channel, tls, ctx.executor());
                } else if (probes != null && probes.tryAdmit(channel)) {
                    ctx.fireChannelRead(channel);
                } else {
                    var unused = ctx.channel().eventLoop().register(channel).addListener(ChannelFutureListener.CLOSE);
                }
            }
        });
        return listening;
    }

    /** Counts a new connection, or warns and returns false if there is no room for it. */
    boolean acquire(boolean tls) {
        Limit cause = tryAcquire(tls);
        if (cause != null) {
            meters.refused(cause);
            warn(cause);
        }
        return cause == null;
    }

    /** Counts a new connection and returns null, or returns the limit that leaves no room for it. */
    synchronized @Nullable Limit tryAcquire(boolean tls) {
        if (open >= limit || !heap.fits(tls)) {
            return Limit.CONNECTIONS;
        }
        if (open >= reserved && !shared.tryAcquire()) {
            return Limit.OPEN_FILES;
        }
        open++;
        heap.add(tls);
        return null;
    }

    private synchronized int open() {
        return open;
    }

    synchronized void release(boolean tls) {
        heap.remove(tls);
        if (--open >= reserved) {
            shared.release();
        }
    }

    /** Registers an admitted connection until it closes. */
    void admit(Channel channel) {
        if (channel instanceof SocketChannel) {
            keepAlive(channel);
        }
        if (ProbeConnections.includes(channel)) {
            ProbeConnections.expire(channel);
        }
        connections.admit(channel);
    }

    private static void keepAlive(Channel channel) {
        try {
            channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
            KEEP_ALIVE_TIMES.forEach(option -> channel.config().setOption(option, KEEP_ALIVE_SECONDS));
        } catch (io.netty.channel.ChannelException e) {
            LOG.debug("cannot enable TCP keep-alive; the connection is probably closed", e);
        }
    }

    private void warn(Limit cause) {
        long now = System.nanoTime();
        long last = warned.get();
        if (now - last >= WARNING_INTERVAL_NANOS && warned.compareAndSet(last, now)) {
            String flag = meters.listener().equals("client") ? " (see --max-client-connections)" : "";
            LOG.atWarn()
                    .addKeyValue("listener", meters.listener())
                    .addKeyValue("limit", open())
                    .log("too many connections; closing new ones"
                            + (cause == Limit.OPEN_FILES ? " (raise the limit on open files)" : flag));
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
