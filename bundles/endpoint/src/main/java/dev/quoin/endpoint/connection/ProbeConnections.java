package dev.quoin.endpoint.connection;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Admits a few client connections beyond the limit, so that a full member does not look dead. Such a connection may make one HTTP/1.1
 * request for a health page, and is closed as soon as it sends anything else. Thread-safe.
 *
 * <p>Up to 32 of them get 5 s each. Their descriptors come from the reserve of the metrics listeners.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a close that fails leaves nothing to do
public final class ProbeConnections {
    private static final AttributeKey<Boolean> MARK = AttributeKey.valueOf("dev.quoin.endpoint.probe");

    /** A response that is in progress by then is still sent. */
    private static final long LIFETIME_MILLIS = 5_000;

    private final ConnectionLimit lender;
    private final Semaphore places;

    /** @param lender the limit whose descriptors these connections take, up to {@code max} of them */
    ProbeConnections(ConnectionLimit lender, int max) {
        this.lender = lender;
        this.places = new Semaphore(max);
    }

    /** Whether the connection was admitted only for a probe. */
    public static boolean includes(Channel channel) {
        return channel.hasAttr(MARK);
    }

    /** Counts and marks a connection that was just accepted, or returns false if there is no room for it. */
    boolean tryAdmit(Channel channel) {
        if (!places.tryAcquire()) {
            return false;
        }
        if (lender.tryAcquire(false) != null) {
            places.release();
            return false;
        }
        channel.attr(MARK).set(true);
        channel.closeFuture().addListener(closed -> {
            lender.release(false);
            places.release();
        });
        return true;
    }

    /** Limits the lifetime of a marked connection. Call it on the connection's event loop. */
    static void expire(Channel channel) {
        Future<?> end = channel.eventLoop().schedule(() -> channel.close(), LIFETIME_MILLIS, TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(closed -> end.cancel(false));
    }
}
