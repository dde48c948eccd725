package dev.quoin.api.trial;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Follows the requests that some bundles see from now on. One thread uses it. */
public final class CallWatch {
    private record Counts(long requests, long failures) {}

    private final CallCounters source;
    private final Collection<String> bundles;
    private final Map<CallCounter, Counts> before = new HashMap<>();

    /** Begins to watch the bundles of these symbolic names. */
    public CallWatch(CallCounters source, Collection<String> bundles) {
        this.source = source;
        this.bundles = bundles;
        present().forEach(counter -> before.put(counter, new Counts(counter.requests(), counter.failures())));
    }

    private Stream<CallCounter> present() {
        return source.counters().stream().filter(counter -> bundles.contains(counter.bundle()));
    }

    private Stream<Map.Entry<CallCounter, Counts>> watched() {
        present().forEach(counter -> before.putIfAbsent(counter, new Counts(0, 0)));
        return before.entrySet().stream();
    }

    /** Returns whether none of the bundles takes requests. */
    public boolean isEmpty() {
        return watched().findAny().isEmpty();
    }

    /** Returns the number of requests so far. One that two plugins have seen counts twice. */
    public long requests() {
        return watched()
                .mapToLong(one -> one.getKey().requests() - one.getValue().requests())
                .sum();
    }

    /** Describes a failure since the watch began, or returns the empty string. */
    public String failure() {
        return watched()
                .filter(one -> one.getKey().failures() > one.getValue().failures()
                        || one.getKey().blocksEventLoop())
                .map(one -> one.getKey().problem())
                .findFirst()
                .orElse("");
    }

    /**
     * Returns whether a watch that is to end at this value of {@link System#nanoTime} is over. It lasts until the calls from before
     * that time have returned or have met their time limits.
     */
    public boolean isOver(long end) {
        long late = System.nanoTime() - end;
        return late >= 0
                && (late > 2 * CallCounter.HUNG_NANOS
                        || watched().noneMatch(one -> one.getKey().runsSince(end)));
    }

    /**
     * Waits until a watched bundle fails, the watch {@linkplain #isOver is over}, or {@code wanted} is false. It asks both suppliers
     * every 20 ms, and returns the {@link #failure}.
     */
    public String await(LongSupplier end, BooleanSupplier wanted) {
        while (wanted.getAsBoolean() && failure().isEmpty() && !isOver(end.getAsLong())) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
        return failure();
    }
}
