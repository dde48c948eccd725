package dev.quoin.itests.osgi.application;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.wiring.BundleWire;
import org.osgi.framework.wiring.BundleWiring;

/** Adds the shell command {@code probe:wiring FILE}. */
public final class WiringProbe implements BundleActivator {
    private final Map<Bundle, Integer> interruptions = new ConcurrentHashMap<>();

    @Override
    public void start(BundleContext context) {
        context.addBundleListener((SynchronousBundleListener) event -> {
            if (event.getType() == BundleEvent.STOPPING || event.getType() == BundleEvent.UNRESOLVED) {
                interruptions.merge(event.getBundle(), 1, Integer::sum);
            }
        });
        context.registerService(
                WiringProbe.class,
                this,
                FrameworkUtil.asDictionary(Map.of("osgi.command.scope", "probe", "osgi.command.function", "wiring")));
    }

    @Override
    public void stop(BundleContext context) {}

    /** Writes one line for each bundle. The line changes whenever the bundle is stopped, refreshed or rewired. */
    public void wiring(String file) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Bundle bundle :
                FrameworkUtil.getBundle(getClass()).getBundleContext().getBundles()) {
            lines.add("%s state=%d interruptions=%d providers=%s"
                    .formatted(
                            name(bundle), bundle.getState(), interruptions.getOrDefault(bundle, 0), providers(bundle)));
        }
        Files.write(Path.of(file), lines);
    }

    private static Set<String> providers(Bundle bundle) {
        Set<String> providers = new TreeSet<>();
        BundleWiring wiring = bundle.adapt(BundleWiring.class);
        for (BundleWire wire : wiring == null ? List.<BundleWire>of() : wiring.getRequiredWires(null)) {
            String provider = name(wire.getProvider().getBundle());
            // Dynamic imports add wires as the host loads classes. Only those to Quoin matter.
            if (provider.startsWith("dev.quoin.")
                    || !wire.getRequirement().getDirectives().containsValue("dynamic")) {
                providers.add(provider);
            }
        }
        return providers;
    }

    private static String name(Bundle bundle) {
        return bundle.getSymbolicName() + "/" + bundle.getVersion() + "#" + bundle.getBundleId();
    }
}
