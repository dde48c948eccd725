package dev.quoin.api.metrics;

import java.util.function.DoubleSupplier;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Creates counters, gauges and histograms, which are together called meters. Every method takes labels as alternating
 * names and values.
 *
 * <p>Asking again for the same name and labels returns the same meter, so a restarted bundle continues its counts. A
 * meter that has a supplier reads from the one registered last, until that supplier's bundle releases this service.
 */
@ProviderType
public interface Meters {

    /** The meters used when no metrics bundle is installed. They record nothing and never call a supplier. */
    Meters NONE = new UnreadMeters();

    /** Returns the counter with the given name and labels, creating it if necessary. */
    Counter counter(String name, String help, String... labels);

    /**
     * Registers a counter whose value is read from a supplier at each scrape. The supplier must not block, and its
     * value must never decrease.
     */
    void counter(String name, String help, DoubleSupplier value, String... labels);

    /** Registers a gauge whose value is read from a supplier at each scrape. The supplier must not block. */
    void gauge(String name, String help, DoubleSupplier value, String... labels);

    /**
     * Returns the histogram with the given name and labels, creating it if necessary.
     *
     * @param bounds the upper bounds of the buckets, ascending, in the unit that the name ends with
     */
    Histogram histogram(String name, String help, double[] bounds, String... labels);

    /**
     * Returns {@code count} bucket bounds that begin with {@code start}, each {@code factor} times the previous one.
     */
    static double[] exponential(double start, double factor, int count) {
        double[] bounds = new double[count];
        double bound = start;
        for (int i = 0; i < count; i++) {
            bounds[i] = bound;
            bound *= factor;
        }
        return bounds;
    }
}
