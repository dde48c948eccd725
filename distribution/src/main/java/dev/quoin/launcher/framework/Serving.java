package dev.quoin.launcher.framework;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleException;

/**
 * Tracks whether the member serves, and routes its fatal errors: normally they end the process, but during a bundle
 * refresh they fail the refresh, which then rolls back.
 */
public final class Serving {
    private static final int AWAIT_SECONDS_MAX = 30;

    private final Consumer<String> fatal;
    private boolean serves;
    private boolean exchanging;
    private @Nullable String failure;

    /** {@code fatal} ends the process. */
    public Serving(Consumer<String> fatal) {
        this.fatal = fatal;
    }

    public synchronized void set(boolean now) {
        serves = now;
        notifyAll();
    }

    /**
     * Begins a refresh: until {@link #end}, a fatal error goes to {@link #await}. Returns whether the member serves.
     */
    public synchronized boolean begin() {
        exchanging = true;
        failure = null;
        return serves;
    }

    public synchronized void end() {
        exchanging = false;
    }

    /**
     * Offers a fatal error to the refresh in progress. Returns false if there is none, so that the process must end.
     */
    public synchronized boolean takes(String reason) {
        if (exchanging) {
            failure = reason;
            notifyAll();
        }
        return exchanging;
    }

    /** The member's fatal error during this refresh, or the empty string. */
    public synchronized String failure() {
        return failure == null ? "" : failure;
    }

    public synchronized void forgetFailure() {
        failure = null;
    }

    /** Ends the process, because the rollback has failed too. */
    public void giveUp(String reason) {
        end();
        fatal.accept(reason);
    }

    /** Waits until the member serves. */
    public synchronized void await() throws BundleException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(AWAIT_SECONDS_MAX);
        try {
            while (!serves && failure == null) {
                long millis = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
                if (millis <= 0) {
                    throw new BundleException("the member did not become ready within " + AWAIT_SECONDS_MAX + " s");
                }
                wait(millis);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        String reason = failure;
        failure = null;
        if (reason != null) {
            throw new BundleException("the member fails to start with it: " + reason);
        }
    }
}
