package dev.quoin.operations.work;

import dev.quoin.api.providers.ProviderChange;
import java.util.Set;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;

/** Tells the member that bundles are changing, until it is closed. See {@link ProviderChange}. */
record ChangeNotice(ServiceRegistration<ProviderChange> registration) implements AutoCloseable {

    static ChangeNotice of(BundleContext context, Set<String> bundles) {
        return new ChangeNotice(context.registerService(ProviderChange.class, new ProviderChange(bundles), null));
    }

    @Override
    public void close() {
        try {
            registration.unregister();
        } catch (IllegalStateException unregistered) {
            // The change has refreshed this bundle.
        }
    }
}
