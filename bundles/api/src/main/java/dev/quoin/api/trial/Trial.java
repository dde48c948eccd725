package dev.quoin.api.trial;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The trial of new code: it follows the requests that some bundles see from now on, and fails if one of these bundles throws,
 * times out or blocks an event loop. Local commands and deployments differ only in how long they let it run. One thread uses it.
 */
public final class Trial {
    /** The time without a request after which {@link #runUntilQuiet} ends. */
    public static final Duration QUIET = Duration.ofMillis(500);

    // A person waits for a local command, so its trial also ends on a busy member.
    private static final Duration LOCAL_TIME_MAX = Duration.ofSeconds(3);
    private static final int LOCAL_REQUESTS_MAX = 100;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private record Counts(long requests, long failures) {}

    private final CallCounters source;
    private final Collection<String> bundles;
    private final Map<CallCounter, Counts> before = new HashMap<>();

    /** Begins the trial of the bundles of these symbolic names. */
    public Trial(CallCounters source, Collection<String> bundles) {
        this.source = source;
        this.bundles = bundles;
        present().forEach(counter -> before.put(counter, new Counts(counter.requests(), counter.failures())));
    }

    private Stream<CallCounter> present() {
        return source.counters().stream().filter(counter -> bundles.contains(counter.bundle()));
    }

    /** A plugin that has started during the trial counts from zero, and one that has stopped is remembered. */
    private Stream<Map.Entry<CallCounter, Counts>> watched() {
        present().forEach(counter -> before.putIfAbsent(counter, new Counts(0, 0)));
        return before.entrySet().stream();
    }

    /** Returns the number of requests so far. One that two plugins have seen counts twice. */
    public long requests() {
        return watched()
                .mapToLong(one -> one.getKey().requests() - one.getValue().requests())
                .sum();
    }

    /** Describes a failure since the trial began, or returns the empty string. It goes on counting after the trial has run. */
    public String failure() {
        return watched()
                .filter(one -> one.getKey().failures() > one.getValue().failures()
                        || one.getKey().blocksEventLoop())
                .map(one -> one.getKey().problem())
                .findFirst()
                .orElse("");
    }

    /**
     * Runs the trial for a given time, and returns the {@link #failure}.
     *
     * @param wanted is asked every 20 ms, and ends the trial early by returning false
     */
    public String runFor(Duration time, BooleanSupplier wanted) {
        long end = System.nanoTime() + time.toNanos();
        while (wanted.getAsBoolean() && continues(end)) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        return failure();
    }

    /**
     * Runs the trial until no request has come for half a second, but for at most 100 requests or 3 s, and returns the
     * {@link #failure}. It returns at once if none of the bundles takes requests.
     */
    public String runUntilQuiet() {
        long began = System.nanoTime();
        long end = began + QUIET.toNanos();
        long seen = 0;
        while (watched().findAny().isPresent()) {
            long now = System.nanoTime();
            long requests = Math.min(requests(), LOCAL_REQUESTS_MAX);
            if (requests > seen && now - began < LOCAL_TIME_MAX.minus(QUIET).toNanos()) {
                seen = requests;
                end = seen < LOCAL_REQUESTS_MAX ? now + QUIET.toNanos() : now;
            }
            if (!continues(end)) {
                break;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return failure();
    }

    /**
     * Returns whether a trial that is to end at this value of {@link System#nanoTime} goes on. It outlasts that time until the
     * calls from before it have returned or have met their time limits, because a call that hangs has not failed yet.
     */
    private boolean continues(long end) {
        long late = System.nanoTime() - end;
        boolean undecided = late < 0
                || (late <= 2 * CallCounter.HUNG_NANOS
                        && watched().anyMatch(one -> one.getKey().runsSince(end)));
        return undecided && failure().isEmpty();
    }
}
