package dev.quoin.endpoint.connection;

import dev.quoin.gocompat.netty.Gate;
import dev.quoin.gocompat.os.SystemFiles;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import java.io.IOException;
import java.net.SocketOption;
import java.nio.file.Files;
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
    /**
     * The limit of the peer listeners, and separately of the metrics listeners, so that clients cannot exhaust them.
     */
    public static final int INTERNAL_MAX = 1_024;

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);
    /** An idle gRPC connection over TLS takes about half of this. */
    private static final long HEAP_BYTES_EACH = 64 << 10;
    /** etcd keeps 150 file descriptors for itself; storage engines with many files need more. */
    private static final long DESCRIPTORS_KEPT_MIN = 150;

    private static final long DESCRIPTORS_KEPT_MAX = 4_096;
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

    /** As many client connections as the heap and the limit on file descriptors allow. */
    public static int forClients(long heapBytes) {
        long descriptors = descriptorLimit();
        long kept = Math.max(DESCRIPTORS_KEPT_MIN, Math.min(descriptors / 4, DESCRIPTORS_KEPT_MAX));
        return (int) Math.max(1, Math.min(descriptors - kept, heapBytes / HEAP_BYTES_EACH));
    }

    /** Registers a new connection until it closes. Returns false if it exceeds the limit and must be closed. */
    boolean admit(Channel channel) {
        var unused = channel.closeFuture().addListener(closed -> open.decrementAndGet());
        if (open.incrementAndGet() > limit) {
            warn();
            return false;
        }
        if (channel instanceof SocketChannel) {
            keepAlive(channel);
        }
        all.admit(channel);
        return true;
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

    private static long descriptorLimit() {
        try {
            for (String line : Files.readAllLines(SystemFiles.proc("self/limits"))) {
                if (line.startsWith("Max open files")) {
                    return Long.parseLong(line.split(" +", -1)[3]);
                }
            }
        } catch (IOException | NumberFormatException e) {
            LOG.debug("the limit on open files is unknown", e);
        }
        return Integer.MAX_VALUE;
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
