/**
 * Counters, gauges and histograms, which the {@code metrics} bundle provides. Create each meter once, when the
 * component starts; updating it is cheap and thread-safe.
 *
 * <p>A bundle must also work without metrics. Declare an optional, dynamic, greedy reference to
 * {@link dev.quoin.api.metrics.Meters}, and forward it to a {@link dev.quoin.api.metrics.RelayedMeters}. Tests can use
 * {@link dev.quoin.api.metrics.Meters#NONE}.
 *
 * <pre>{@code
 * private final RelayedMeters meters = new RelayedMeters();
 * private final Counter greetings = meters.counter("greetings_total", "The number of greetings sent.");
 *
 * void bindMeters(Meters service) { meters.bind(service); }
 * void unbindMeters(Meters service) { meters.unbind(service); }
 * void greet() { greetings.increment(); }
 * }</pre>
 */
@Version("1.0.1")
@NullMarked
package dev.quoin.api.metrics;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.versioning.Version;
