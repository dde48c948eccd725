package dev.quoin.calls;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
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
    private final SynchronousBundleListener listener = this::changed;

    public CallScopes(BundleContext context) {
        this.context = context;
        context.addBundleListener(listener);
    }

    /** The scope of the bundle that registered a service. */
    public CallScope of(ServiceReference<?> service) {
        return scopes.computeIfAbsent(bundleId(service), id -> new CallScope());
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
        }
    }

    @Override
    public void close() {
        context.removeBundleListener(listener);
    }
}
