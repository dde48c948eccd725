package dev.quoin.archiver.follow;

import dev.quoin.api.env.Clock;
import dev.quoin.os.FailureText;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** Counts the failures of an archiver's activities, and knows which of them are failing now. Any thread. */
final class Failures {
    private final Clock clock;
    private final AtomicLong count = new AtomicLong();
    private final Queue<Retry> activities = new ConcurrentLinkedQueue<>();

    Failures(Clock clock) {
        this.clock = clock;
    }

    /**
     * Adds an activity whose delay doubles with each failure in a row.
     *
     * @param prefix is put before the message of a failure
     */
    Retry retry(String prefix, Duration first, Duration longest) {
        Retry retry = new Retry(prefix, first.toNanos(), longest.toNanos());
        activities.add(retry);
        return retry;
    }

    long count() {
        return count.get();
    }

    /** Describes the activities whose last attempt has failed. It is empty if there is none. */
    String problem() {
        return activities.stream()
                .map(Retry::problem)
                .filter(problem -> !problem.isEmpty())
                .distinct()
                .collect(Collectors.joining("; "));
    }

    private static String describe(Throwable failure) {
        if (failure instanceof StatusRuntimeException status) {
            return LogSource.reason(status);
        }
        return failure instanceof IOException ? FailureText.of(failure) : failure.toString();
    }

    /** The last failure of one activity, and the time of its next attempt. */
    final class Retry {
        private final String prefix;
        private final long firstNanos;
        private final long longestNanos;
        private long delayNanos;
        private long failedAt;
        private String problem = "";

        private Retry(String prefix, long firstNanos, long longestNanos) {
            this.prefix = prefix;
            this.firstNanos = firstNanos;
            this.longestNanos = longestNanos;
        }

        /** Records a failure, and returns the milliseconds until the next attempt. */
        synchronized long failed(Throwable failure) {
            count.incrementAndGet();
            problem = prefix + describe(failure);
            delayNanos = Math.min(longestNanos, Math.max(firstNanos, 2 * delayNanos));
            failedAt = clock.nanos();
            return TimeUnit.NANOSECONDS.toMillis(delayNanos);
        }

        synchronized void succeeded() {
            problem = "";
            delayNanos = 0;
        }

        synchronized boolean failing() {
            return delayNanos > 0;
        }

        /** Returns false during the delay after a failure. */
        synchronized boolean due() {
            return !failing() || clock.nanos() - failedAt >= delayNanos;
        }

        private synchronized String problem() {
            return problem;
        }
    }
}
