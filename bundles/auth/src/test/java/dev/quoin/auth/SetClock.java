package dev.quoin.auth;

import dev.quoin.api.env.Clock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A clock that moves only when it is told to. */
final class SetClock implements Clock {
    private long millis = 1_800_000_000_000L;

    /** Whether reading the wall clock throws. */
    boolean broken;

    void pass(Duration time) {
        millis += time.toMillis();
    }

    @Override
    public long nanos() {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    @Override
    public long wallMillis() {
        if (broken) {
            throw new IllegalStateException("injected");
        }
        return millis;
    }
}
