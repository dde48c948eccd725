package dev.quoin.server.integrity;

import dev.quoin.api.env.Clock;
import java.time.Duration;

/** Exponential backoff: the first attempt is due at once, later ones after pauses that double. One thread at a time. */
final class Backoff {

    private final Clock clock;
    private final long minNanos;
    private final long maxNanos;

    private long triedNanos;

    /** 0 before the first attempt. */
    private long pauseNanos;

    Backoff(Clock clock, Duration min, Duration max) {
        this.clock = clock;
        this.minNanos = min.toNanos();
        this.maxNanos = max.toNanos();
    }

    /** Whether an attempt is due. If so, the next pause begins. */
    boolean due() {
        long now = clock.nanos();
        if (pauseNanos > 0 && now - triedNanos < pauseNanos) {
            return false;
        }
        triedNanos = now;
        pauseNanos = Math.min(Math.max(2 * pauseNanos, minNanos), maxNanos);
        return true;
    }

    /** Makes the next attempt due at once, with the shortest pause after it. */
    void reset() {
        pauseNanos = 0;
    }
}
