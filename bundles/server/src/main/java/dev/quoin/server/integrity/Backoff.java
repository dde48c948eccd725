package dev.quoin.server.integrity;

import dev.quoin.api.env.Clock;
import java.time.Duration;

/** When something may be tried again: at once the first time, then after pauses that double. One thread at a time. */
final class Backoff {

    private final Clock clock;
    private final long minNanos;
    private final long maxNanos;

    private long triedNanos;

    /** 0 before the first time. */
    private long pauseNanos;

    /**
     * @param min the first pause
     * @param max the longest
     */
    Backoff(Clock clock, Duration min, Duration max) {
        this.clock = clock;
        this.minNanos = min.toNanos();
        this.maxNanos = max.toNanos();
    }

    /** Whether it may be tried now. If so, the next pause begins. */
    boolean due() {
        long now = clock.nanos();
        if (pauseNanos > 0 && now - triedNanos < pauseNanos) {
            return false;
        }
        triedNanos = now;
        pauseNanos = Math.min(Math.max(2 * pauseNanos, minNanos), maxNanos);
        return true;
    }

    /** The next time is a first one. */
    void reset() {
        pauseNanos = 0;
    }
}
