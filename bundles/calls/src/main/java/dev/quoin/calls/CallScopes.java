package dev.quoin.calls;

import dev.quoin.api.trial.CallCounter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.SynchronousBundleListener;

/**
 * A {@link CallScope} for each bundle that serves calls. A scope closes on its bundle's STOPPED event: after the
 * bundle's components are deactivated, and before an update discards its classes. Bundles are keyed by id, so that no
 * class loader is retained.
 */
public final class CallScopes implements AutoCloseable {
    /** The reason that {@link #absence} gives while the framework stops. */
    public static final String STOPPING = "the process is stopping";

    private final BundleContext context;
    private final Map<Long, CallScope> scopes = new ConcurrentHashMap<>();
    /** The counters of stopped bundles that still block an event loop, of which there are few. */
    private final Set<CallCounter> blocking = ConcurrentHashMap.newKeySet();

    private final SynchronousBundleListener listener = this::changed;

    public CallScopes(BundleContext context) {
        this.context = context;
        context.addBundleListener(listener);
    }

    /** The scope of the bundle that registered a service. */
    public CallScope of(ServiceReference<?> service) {
        Bundle bundle = service.getBundle();
        String name = bundle == null ? "" : String.valueOf(bundle.getSymbolicName());
        return scopes.computeIfAbsent(bundleId(service), id -> new CallScope(name));
    }

    /** Returns the counter of each bundle that serves calls, or whose last call has not returned. */
    public List<CallCounter> counters() {
        blocking.removeIf(counter -> !counter.runsSince(System.nanoTime()));
        return Stream.concat(scopes.values().stream().map(CallScope::counter), blocking.stream())
                .toList();
    }

    /** Supplies the reason why an unregistered service is unavailable; empty once its bundle is uninstalled. */
    public Supplier<String> absence(ServiceReference<?> service) {
        long id = bundleId(service);
        return () -> {
            if (context.getBundle(Constants.SYSTEM_BUNDLE_ID).getState() == Bundle.STOPPING) {
                return STOPPING;
            }
            Bundle bundle = context.getBundle(id);
            if (bundle == null) {
                return "";
            }
            return bundle.getSymbolicName()
                    + (bundle.getState() == Bundle.ACTIVE ? " is not ready" : " is not running");
        };
    }

    private static long bundleId(ServiceReference<?> service) {
        return (Long) service.getProperty(Constants.SERVICE_BUNDLEID);
    }

    private void changed(BundleEvent event) {
        CallScope scope = event.getType() == BundleEvent.STOPPED
                ? scopes.remove(event.getBundle().getBundleId())
                : null;
        if (scope != null) {
            scope.close();
            if (scope.counter().runsSince(System.nanoTime())) {
                blocking.add(scope.counter());
            }
        }
    }

    @Override
    public void close() {
        context.removeBundleListener(listener);
    }
}
