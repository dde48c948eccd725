package dev.quoin.server.access.filter;

import dev.quoin.api.metrics.Counter;
import dev.quoin.api.metrics.Histogram;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.server.FilterState;
import java.util.concurrent.atomic.LongAdder;

/** The calls, refusals and time of one filter, across its registrations. Any thread. */
final class FilterCounts {
    /** From 10 microseconds to 2.6 seconds. */
    private static final double[] BOUNDS = Meters.exponential(1e-5, 4, 10);

    private final PluginId id;
    private final LongAdder calls = new LongAdder();
    private final LongAdder refusals = new LongAdder();
    private final LongAdder nanos = new LongAdder();
    private final Counter callMeter;
    private final Counter refusalMeter;
    private final Counter failureMeter;
    private final Histogram durations;

    FilterCounts(PluginId id, Meters meters) {
        this.id = id;
        String[] labels = {"bundle", id.bundle(), "filter", id.name()};
        callMeter =
                meters.counter("quoin_filter_calls_total", "The total number of calls of a request filter.", labels);
        refusalMeter = meters.counter(
                "quoin_filter_refusals_total",
                "The total number of requests that a filter refused, failed on, or did not answer in time.",
                labels);
        failureMeter = meters.counter(
                "quoin_filter_failures_total",
                "The total number of requests that a filter failed on, or did not answer in time.",
                labels);
        durations = meters.histogram(
                "quoin_filter_duration_seconds", "The duration of the calls of a request filter.", BOUNDS, labels);
    }

    void called() {
        calls.increment();
        callMeter.increment();
    }

    void returned(long afterNanos) {
        nanos.add(afterNanos);
        durations.observe(afterNanos / 1e9);
    }

    void failed() {
        failureMeter.increment();
    }

    void refused() {
        refusals.increment();
        refusalMeter.increment();
    }

    FilterState state(boolean required, FilterState.Condition condition, String problem) {
        return new FilterState(
                id.bundle(), id.name(), required, condition, problem, calls.sum(), refusals.sum(), nanos.sum());
    }
}
