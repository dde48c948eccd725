package dev.quoin.client.connection;

import java.util.concurrent.TimeUnit;

/** The time that a client is given once to load its classes, connect and get its first response. Thread-safe. */
public final class FirstConnection {
    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private volatile boolean answered;
    private boolean asked;
    private long firstAsked;

    void answered() {
        if (!answered) {
            answered = true;
        }
    }

    /** Returns what is left of that time, which begins with the first call of this method. */
    public synchronized long remainingNanos() {
        long now = System.nanoTime();
        if (!asked) {
            asked = true;
            firstAsked = now;
        }
        return answered ? 0 : Math.max(0, LIMIT_NANOS - (now - firstAsked));
    }
}
