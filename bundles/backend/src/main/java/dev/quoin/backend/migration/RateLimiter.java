package dev.quoin.backend.migration;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** Limits the bytes per second of all copies of a store together: migrations and checkpoints. Any thread. */
public final class RateLimiter {
    /** The rate of a member whose user has given none. Checkpoints then have the default, and migrations a {@link SyncSpacing}. */
    public static final long NOT_SET = -1;

    private static final long DEFAULT_BYTES_PER_SECOND = 64L << 20;

    /** Credit that an idle limiter keeps, and the shortest sleep. */
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The longest sleep between two checks for cancellation. */
    private static final long SLEEP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private final LongSupplier clock;
    private final LongConsumer sleep;
    private long bytesPerSecond;
    private boolean set = true;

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

    /** Sets the limit, also for copies in progress; 0 for none. */
    public synchronized void rate(long given) {
        set = given != NOT_SET;
        long changed = set ? given : DEFAULT_BYTES_PER_SECOND;
        if (changed != bytesPerSecond) {
            bytesPerSecond = changed;
            dueNanos = clock.getAsLong();
        }
    }

    /** Returns false while the rate is {@link #NOT_SET}. */
    synchronized boolean isSet() {
        return set;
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
