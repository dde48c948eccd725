package dev.quoin.endpoint.connection;

import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Remembers which hosts have just waited for a TLS handshake or for the {@link Spool}. A proxy may hold up its other connections
 * meanwhile: HAProxy opens one for each call of a burst, one after the other. That time is not counted as their stall. Thread-safe.
 */
public final class HostDelays {
    /** The most seconds that are excused in one stall, since a client can cause such delays at will. */
    public static final int EXCUSED_SECONDS_MAX = 25;

    /** Hosts that share a slot excuse each other. */
    private static final int SLOTS = 251;

    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long originNanos = System.nanoTime() - RECENT_NANOS;
    private final AtomicLongArray delayedNanos = new AtomicLongArray(SLOTS);

    public void record(Channel channel) {
        delayedNanos.set(slot(channel), System.nanoTime() - originNanos);
    }

    /** Whether the connection's host was delayed within the last second. */
    public boolean isRecent(Channel channel) {
        return System.nanoTime() - originNanos - delayedNanos.get(slot(channel)) < RECENT_NANOS;
    }

    private static int slot(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress remote
                ? Math.floorMod(remote.getAddress().hashCode(), SLOTS)
                : 0;
    }
}
