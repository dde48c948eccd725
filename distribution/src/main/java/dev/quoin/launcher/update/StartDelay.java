package dev.quoin.launcher.update;

import dev.quoin.api.endpoint.ServiceRoles;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;

/**
 * Keeps a member from starting until the bundles of a refresh run again. Where {@code server} is not among them, it would
 * start one as soon as {@code peer} or {@code auth} has gone, and that member would fail.
 */
final class StartDelay implements AutoCloseable {
    private final ServiceRegistration<BooleanSupplier> condition;
    private volatile boolean ended;

    StartDelay(BundleContext context) {
        condition = context.registerService(
                BooleanSupplier.class,
                () -> ended,
                FrameworkUtil.asDictionary(Map.of(ServiceRoles.PROPERTY, ServiceRoles.BUNDLES_STARTED)));
    }

    /** Lets the member start. */
    void end() {
        ended = true;
    }

    @Override
    public void close() {
        condition.unregister();
    }
}
