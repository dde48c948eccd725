package dev.quoin.compat.auth;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Waits for what a server does in its own time. */
final class Eventually {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @FunctionalInterface
    interface Condition {
        boolean holds() throws IOException;
    }

    private Eventually() {}

    static void holds(String what, Condition condition) throws IOException {
        long begun = System.nanoTime();
        while (!condition.holds()) {
            if (System.nanoTime() - begun > PATIENCE.toNanos()) {
                throw new AssertionError("not within " + PATIENCE + ": " + what);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }
}
