package dev.quoin.operations.work;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Whether the member serves, and why it gave up. */
public final class Readiness {
    private static final int SECONDS_MAX = 30;

    private @Nullable Object ready;
    private @Nullable String failure;

    /** The member serves. */
    public synchronized void bind(Object service) {
        ready = service;
        failure = null;
        notifyAll();
    }

    /** The member serves no more. */
    public synchronized void unbind(Object service) {
        if (ready == service) {
            ready = null;
        }
    }

    /** The member gave up. */
    public synchronized void failed(String reason) {
        failure = reason;
        notifyAll();
    }

    /** Whether the member serves. */
    public synchronized boolean isReady() {
        return ready != null;
    }

    /** Why the member failed and has not served since; the empty string where it did not. */
    public synchronized String failure() {
        return failure == null ? "" : failure;
    }

    /** Forgets what went wrong before. */
    synchronized void expect() {
        failure = null;
    }

    /** Waits until the member serves: null, or why it does not. */
    synchronized @Nullable String await() {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS_MAX);
        try {
            while (ready == null && failure == null) {
                long millis = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
                if (millis <= 0) {
                    return "the member did not become ready within " + SECONDS_MAX + " s";
                }
                wait(millis);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "interrupted";
        }
        return ready != null ? null : failure;
    }
}
