package dev.quoin.benchmark;

import org.HdrHistogram.Histogram;

/**
 * The result of one run of one operation against one server.
 *
 * @param perSecond operations (or deliveries) a second
 * @param cpuMicros the server's CPU time for one operation
 */
record Figures(double perSecond, double cpuMicros, double p50Millis, double p99Millis) {

    /** The figures of a run whose single operations were not timed. */
    static Figures of(long operations, double seconds, double cpuSeconds) {
        return new Figures(operations / seconds, cpuSeconds / operations * 1e6, Double.NaN, Double.NaN);
    }

    static Figures of(long operations, double seconds, double cpuSeconds, Histogram nanos) {
        return new Figures(
                operations / seconds,
                cpuSeconds / operations * 1e6,
                nanos.getValueAtPercentile(50) / 1e6,
                nanos.getValueAtPercentile(99) / 1e6);
    }
}
