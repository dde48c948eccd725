package dev.quoin.config;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.framework.wiring.BundleWire;
import org.osgi.framework.wiring.BundleWiring;
import org.osgi.service.component.runtime.ServiceComponentRuntime;

/**
 * Finds the PIDs that configure bundles with request filters, and tells the member in this framework their keys.
 *
 * <p>These are the PIDs of the components in each running bundle that imports {@code dev.quoin.api.filter}.
 */
final class FilterPids implements AutoCloseable {
    /** The member exempts the keys in this service property from its filters. This bundle also runs without the member's API. */
    private static final String KEYS = "quoin.filter.configuration-keys";

    private static final String FILTER_PACKAGE = "dev.quoin.api.filter";
    private static final int PIDS_MAX = 256;

    private final BundleContext context;
    private final ServiceComponentRuntime runtime;
    private final String prefix;
    private final PidRules rules;
    private final ServiceRegistration<Object> registration;
    private List<String> announced = List.of();

    FilterPids(BundleContext context, ServiceComponentRuntime runtime, String prefix, PidRules rules) {
        this.context = context;
        this.runtime = runtime;
        this.prefix = prefix;
        this.rules = rules;
        registration = context.registerService(Object.class, new Object(), null);
    }

    /** Returns the current PIDs, after the member has learned of them. One thread at a time. */
    List<String> refresh() {
        List<String> pids = Stream.of(context.getBundles())
                .filter(FilterPids::mayHaveFilter)
                .flatMap(bundle -> runtime.getComponentDescriptionDTOs(bundle).stream())
                .filter(component -> !component.configurationPolicy.equals("ignore"))
                .flatMap(component -> Stream.of(component.configurationPid))
                .filter(this::isAllowed)
                .distinct()
                .sorted()
                .limit(PIDS_MAX)
                .toList();
        if (!pids.equals(announced)) {
            String[] keys = pids.stream().map(pid -> prefix + pid).toArray(String[]::new);
            registration.setProperties(FrameworkUtil.asDictionary(Map.of(KEYS, keys)));
            announced = pids;
        }
        return pids;
    }

    /** A filter may be registered by any component of its bundle, or depend on one. The server only consumes filters. */
    private static boolean mayHaveFilter(Bundle bundle) {
        BundleWiring wiring = bundle.adapt(BundleWiring.class);
        List<BundleWire> imports = wiring == null ? null : wiring.getRequiredWires(BundleRevision.PACKAGE_NAMESPACE);
        return imports != null
                && !"dev.quoin.server".equals(bundle.getSymbolicName())
                && imports.stream()
                        .anyMatch(wire -> FILTER_PACKAGE.equals(
                                wire.getCapability().getAttributes().get(BundleRevision.PACKAGE_NAMESPACE)));
    }

    private boolean isAllowed(String pid) {
        try {
            rules.check(pid);
            return true;
        } catch (InvalidConfigurationException denied) {
            return false;
        }
    }

    @Override
    public void close() {
        registration.unregister();
    }
}
