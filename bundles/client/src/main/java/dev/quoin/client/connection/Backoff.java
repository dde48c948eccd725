package dev.quoin.client.connection;

import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** The growing pauses between attempts that fail. They vary, so that the clients of a cluster do not all return at once. */
public final class Backoff {
    private static final long MILLIS_MIN = 50;
    private static final Duration OUTAGE_MAX = Duration.ofSeconds(1);
    private static final Duration REFUSAL_MAX = Duration.ofSeconds(5);

    private long millis;

    public static Duration longestAfter(Status failure) {
        return RetryPolicy.blamesEndpoint(failure) ? OUTAGE_MAX : REFUSAL_MAX;
    }

    public long nextNanos(Duration longest) {
        millis = Math.min(longest.toMillis(), Math.max(MILLIS_MIN, 2 * millis));
        long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
        return nanos - ThreadLocalRandom.current().nextLong(nanos / 4);
    }

    public void reset() {
        millis = 0;
    }
}
