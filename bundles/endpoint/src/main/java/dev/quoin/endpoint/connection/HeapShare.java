package dev.quoin.endpoint.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The heap of open connections. They have a share of their own, and beyond it borrow heap that the member's keys do not need
 * yet. When the keys need that heap, the connections that borrowed it are closed. Thread-safe.
 *
 * <p>A connection counts as 12 KiB, or as 24 KiB on a TLS port.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a close that fails leaves nothing to do
final class HeapShare {
    private static final Logger LOG = LoggerFactory.getLogger(HeapShare.class);

    /** The heap of an idle gRPC connection that has made calls, which is more than that of an HTTP connection. */
    private static final int PLAIN_BYTES = 12 << 10;

    private static final int TLS_BYTES = 24 << 10;
    private static final long CHECK_MILLIS = 500;

    private final long ownBytes;
    private final LongSupplier spareBytes;
    private final ListenerMeters meters;

    /** The connections that did not fit into {@link #ownBytes}, with their sizes. Guarded by this, as are the other variables. */
    private final Map<Channel, Integer> borrowers = new LinkedHashMap<>();

    private long bytes;
    private boolean checking;

    HeapShare(long ownBytes, LongSupplier spareBytes, ListenerMeters meters) {
        this.ownBytes = ownBytes;
        this.spareBytes = spareBytes;
        this.meters = meters;
    }

    synchronized boolean fits(boolean tls) {
        return bytes + size(tls) - ownBytes <= spareBytes.getAsLong();
    }

    synchronized void add(boolean tls) {
        bytes += size(tls);
    }

    synchronized void remove(boolean tls) {
        bytes -= size(tls);
    }

    /** Notes a connection that was just added, and is registered with its event loop, if it has borrowed its heap. */
    synchronized void track(Channel channel, boolean tls, ScheduledExecutorService timer) {
        if (bytes > ownBytes) {
            borrowers.put(channel, size(tls));
            channel.closeFuture().addListener(closed -> forget(channel));
            if (!checking) {
                checkLater(timer);
            }
        }
    }

    private synchronized void forget(Channel channel) {
        borrowers.remove(channel);
    }

    private synchronized void checkLater(ScheduledExecutorService timer) {
        checking = !borrowers.isEmpty();
        if (checking) {
            timer.schedule(
                    () -> {
                        giveBack();
                        checkLater(timer);
                    },
                    CHECK_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
    }

    /** Closes as few connections as it must. */
    void giveBack() {
        List<Channel> surplus = surplus();
        for (Channel channel : surplus) {
            meters.refused(Limit.CONNECTIONS);
            // Past the handlers, which would wait for the end of a watch.
            ChannelHandlerContext first = channel.pipeline().firstContext();
            var unused = first == null ? channel.close() : first.close();
        }
        if (!surplus.isEmpty()) {
            LOG.atWarn()
                    .addKeyValue("connections", surplus.size())
                    .log("closed client connections because the keys need their memory; give the member more memory");
        }
    }

    /** It allows more than {@link #fits} does, so that small changes of the keys close nothing. */
    private synchronized List<Channel> surplus() {
        long excess = bytes - ownBytes - spareBytes.getAsLong() / 4 * 5;
        List<Channel> surplus = new ArrayList<>();
        for (Map.Entry<Channel, Integer> borrower : borrowers.entrySet()) {
            if (excess <= 0) {
                break;
            }
            surplus.add(borrower.getKey());
            excess -= borrower.getValue();
        }
        return surplus;
    }

    private static int size(boolean tls) {
        return tls ? TLS_BYTES : PLAIN_BYTES;
    }
}
