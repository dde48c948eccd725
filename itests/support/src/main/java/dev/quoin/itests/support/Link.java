package dev.quoin.itests.support;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** One direction of a network link. All connections on it have its latency and share its bandwidth. Thread-safe. */
final class Link {
    private long latencyNanos;
    private long bitsPerSecond;
    private long busyUntil = Long.MIN_VALUE;
    private boolean held;

    synchronized void latency(Duration oneWay) {
        latencyNanos = oneWay.toNanos();
    }

    synchronized long latencyNanos() {
        return latencyNanos;
    }

    /** Sets the bandwidth; 0 means no limit. */
    synchronized void bandwidth(long bitsPerSecond) {
        this.bitsPerSecond = bitsPerSecond;
    }

    synchronized boolean isLimited() {
        return bitsPerSecond > 0;
    }

    /** Reserves bandwidth for bytes that are ready at {@code nowNanos}, and returns when the last of them is sent. */
    synchronized long transmit(int bytes, long nowNanos) {
        if (bitsPerSecond == 0) {
            return nowNanos;
        }
        busyUntil = Math.max(busyUntil, nowNanos) + TimeUnit.SECONDS.toNanos(bytes) * Byte.SIZE / bitsPerSecond;
        return busyUntil;
    }

    synchronized void hold(boolean held) {
        this.held = held;
        notifyAll();
    }

    synchronized void awaitRelease() throws InterruptedException {
        while (held) {
            wait();
        }
    }
}
