package dev.quoin.oidc;

import dev.quoin.api.env.Clock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A clock that stands still until it is moved. */
final class ManualClock implements Clock {
    static final long START_SECONDS = 1_700_000_000;

    private final AtomicLong nanos = new AtomicLong();

    void pass(long moreNanos) {
        nanos.addAndGet(moreNanos);
    }

    @Override
    public long nanos() {
        return nanos.get();
    }

    @Override
    public long wallMillis() {
        return START_SECONDS * 1_000 + TimeUnit.NANOSECONDS.toMillis(nanos.get());
    }
}
