package dev.quoin.shell;

import dev.quoin.api.operations.Operations;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleListener;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Offers health checks as soon as the container has their API, which this bundle imports dynamically. */
@Component(
        service = {},
        immediate = true)
public final class HealthComponent {
    private static final String API = "org.apache.felix.hc.api.HealthCheck";

    private final BundleContext context;
    private final Operations operations;
    private final BundleListener listener = event -> {
        // An earlier attempt would resolve the API's bundle while the container is still installing others.
        if (event.getType() == BundleEvent.STARTED) {
            offer();
        }
    };
    private @Nullable AutoCloseable checks;
    private boolean closed;

    @Activate
    public HealthComponent(BundleContext context, @Reference Operations operations) {
        this.context = context;
        this.operations = operations;
    }

    @Activate
    void activate() {
        context.addBundleListener(listener);
        offer();
    }

    private void offer() {
        try {
            // Not under this object's lock, because a dynamic import takes the framework's.
            Class.forName(API);
        } catch (ClassNotFoundException e) {
            return;
        }
        synchronized (this) {
            if (checks == null && !closed) {
                checks = new HealthChecks(context, operations);
            }
        }
    }

    @Deactivate
    synchronized void deactivate() throws Exception {
        closed = true;
        context.removeBundleListener(listener);
        if (checks != null) {
            checks.close();
        }
    }
}
