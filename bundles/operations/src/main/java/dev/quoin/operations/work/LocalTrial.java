package dev.quoin.operations.work;

import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.operations.OperationException;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.api.trial.CallCounters;
import dev.quoin.api.trial.CallWatch;
import dev.quoin.operations.bundles.InstalledBundles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/** Watches the first requests of the plugins that a local command has changed, before their jars are kept. */
public record LocalTrial(BundleContext context, Deadlines deadlines) implements CallCounters {
    /** The trial ends after this time without a request. It is also the trial of a third party's storage engine. */
    public static final Duration QUIET = Duration.ofMillis(500);

    private static final Duration TIME_MAX = Duration.ofSeconds(3);
    private static final int REQUESTS_MAX = 100;

    @Override
    public List<CallCounter> counters() {
        List<CallCounter> all = new ArrayList<>();
        try {
            for (ServiceReference<CallCounters> reference : context.getServiceReferences(CallCounters.class, null)) {
                // Fetching a service that nobody uses yet would activate its component, and with it the plugins.
                CallCounters source =
                        reference.getUsingBundles() != null || reference.getProperty(ServiceRoles.PROPERTY) != null
                                ? context.getService(reference)
                                : null;
                if (source != null) {
                    all.addAll(source.counters());
                    context.ungetService(reference);
                }
            }
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
        return all;
    }

    /** Describes the filters and the third parties' plugins that have recently failed, and a thread that cannot be ended. */
    public List<String> failures() {
        Stream<String> recent = counters().stream()
                .filter(counter -> counter.kind() == CallCounter.Kind.FILTER
                        || !counter.bundle().startsWith(InstalledBundles.PREFIX))
                .map(CallCounter::problem);
        return Stream.concat(Stream.of(deadlines.stuck()), recent)
                .filter(line -> !line.isEmpty())
                .distinct()
                .toList();
    }

    /** Throws if one of the bundles has missed its deadline, or fails on a request. A deployment makes its own trial. */
    void run(Collection<Bundle> changed, boolean deployed) throws OperationException {
        deadlines.requireMet();
        if (deployed || changed.stream().anyMatch(InstalledBundles::isOurs)) {
            return;
        }
        CallWatch watch =
                new CallWatch(this, changed.stream().map(InstalledBundles::name).toList());
        String failure = watch.await(end(watch), () -> !watch.isEmpty());
        if (!failure.isEmpty()) {
            throw new OperationException(failure, "See the member's log for details.");
        }
    }

    /** Each request postpones the end, within the limits. */
    private static LongSupplier end(CallWatch watch) {
        long began = System.nanoTime();
        AtomicLong end = new AtomicLong(began + QUIET.toNanos());
        AtomicLong seen = new AtomicLong();
        return () -> {
            long now = System.nanoTime();
            if (seen.get() < Math.min(watch.requests(), REQUESTS_MAX)
                    && now - began < TIME_MAX.minus(QUIET).toNanos()) {
                seen.set(watch.requests());
                end.set(seen.get() < REQUESTS_MAX ? now + QUIET.toNanos() : now);
            }
            return end.get();
        };
    }
}
