package dev.quoin.backend.migration;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Leaves the disk to the WAL for at least half of the time: between two syncs of a copy passes as much time as the first one took. So a
 * copy is slow on a disk that is slow or busy, and does not wait for a fast one. For one thread.
 */
final class SyncSpacing {

    /** The longest sleep between two checks for cancellation. */
    private static final long SLEEP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

    private final LongSupplier clock;
    private final LongConsumer sleep;
    private long begunNanos;
    private long dueNanos;

    SyncSpacing() {
        this(System::nanoTime, LockSupport::parkNanos);
    }

    SyncSpacing(LongSupplier clock, LongConsumer sleep) {
        this.clock = clock;
        this.sleep = sleep;
        this.dueNanos = clock.getAsLong();
    }

    /** Waits until the next sync is due, or until {@code waived} says true. */
    void beforeSync(BooleanSupplier waived) {
        begunNanos = clock.getAsLong();
        while (dueNanos - begunNanos > 0 && !waived.getAsBoolean()) {
            sleep.accept(Math.min(dueNanos - begunNanos, SLEEP_NANOS_MAX));
            begunNanos = clock.getAsLong();
        }
    }

    void afterSync() {
        long now = clock.getAsLong();
        dueNanos = now + (now - begunNanos);
    }
}
