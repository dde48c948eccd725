package dev.quoin.operations.work;

import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.api.trial.CallCounters;
import dev.quoin.operations.bundles.InstalledBundles;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/** Gathers from all bundles how the calls into plugins have fared: their counters, and the calls that hang. */
public record PluginCalls(BundleContext context, Deadlines deadlines) implements CallCounters {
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
}
