package dev.quoin.endpoint.connection;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task when a transfer has made no progress for too long. It counts ticks instead of reading a clock, so that a
 * pause of this process is not mistaken for a stall of the other side. Confined to one event loop.
 */
public final class StallTimer {
    private static final int TICK_MILLIS = 1_000;

    private final EventExecutor loop;
    private final LongSupplier timeoutMillis;
    private final Runnable stalled;
    private @Nullable ScheduledFuture<?> tick;
    private BooleanSupplier excuse = () -> false;
    private boolean running;
    private int ticks;

    /** @param timeoutMillis read at every tick, so it may change */
    public StallTimer(EventExecutor loop, LongSupplier timeoutMillis, Runnable stalled) {
        this.loop = loop;
        this.timeoutMillis = timeoutMillis;
        this.stalled = stalled;
    }

    /** Sets a check that runs after each second without progress. If it returns true, that second does not count. */
    public void excuseIf(BooleanSupplier check) {
        excuse = check;
    }

    public void restart() {
        running = false;
        run(true);
    }

    /** Starts or stops the timer. Starting a running timer does not reset it. */
    public void run(boolean wanted) {
        if (wanted && !running) {
            // A tick left over from the previous run comes early, so it is skipped.
            ticks = tick == null ? 0 : -1;
            if (tick == null) {
                schedule();
            }
        }
        running = wanted;
    }

    /** Stops the timer and cancels the scheduled tick, so that the event loop no longer references the task. */
    public void cancel() {
        running = false;
        if (tick != null) {
            tick.cancel(false);
            tick = null;
        }
    }

    private void schedule() {
        if (!loop.isShuttingDown()) {
            tick = loop.schedule(this::tick, TICK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void tick() {
        tick = null;
        if (!running) {
            return;
        }
        if (ticks < 0 || !excuse.getAsBoolean()) {
            ticks++;
        }
        if ((long) ticks * TICK_MILLIS < timeoutMillis.getAsLong()) {
            schedule();
        } else {
            running = false;
            stalled.run();
        }
    }
}
