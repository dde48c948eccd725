package dev.quoin.backend.migration;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** Limits the bytes per second of all copies of a store together: migrations and checkpoints. Any thread. */
public final class RateLimiter {
    public static final long DEFAULT_BYTES_PER_SECOND = 64L << 20;

    /** Credit that an idle limiter keeps, and the shortest sleep. */
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The longest sleep between two checks for cancellation. */
    private static final long SLEEP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private final LongSupplier clock;
    private final LongConsumer sleep;
    private long bytesPerSecond;

    /** When the bytes acquired so far are paid for. */
    private long dueNanos;

    /** Unlimited until {@link #rate} is called. */
    public RateLimiter() {
        this(System::nanoTime, LockSupport::parkNanos);
    }

    public RateLimiter(LongSupplier clock, LongConsumer sleep) {
        this.clock = clock;
        this.sleep = sleep;
        this.dueNanos = clock.getAsLong();
    }

    /** Sets the limit, also for copies in progress; 0 or less for none. */
    public synchronized void rate(long changed) {
        if (changed != bytesPerSecond) {
            bytesPerSecond = changed;
            dueNanos = clock.getAsLong();
        }
    }

    /** Waits until the bytes fit the rate, or until {@code canceled} says true. */
    public void acquire(long bytes, BooleanSupplier canceled) {
        long debt = charge(bytes);
        while (debt >= SLICE_NANOS && !canceled.getAsBoolean()) {
            sleep.accept(Math.min(debt, SLEEP_NANOS_MAX));
            debt = charge(0);
        }
    }

    private synchronized long charge(long bytes) {
        if (bytesPerSecond <= 0) {
            return 0;
        }
        long now = clock.getAsLong();
        long debt = Math.max(dueNanos - now, -SLICE_NANOS) + (long) (bytes * 1e9 / bytesPerSecond);
        dueNanos = now + debt;
        return debt;
    }
}
