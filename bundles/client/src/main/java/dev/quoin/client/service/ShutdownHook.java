package dev.quoin.client.service;

import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.launch.Framework;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;

/**
 * Stops the framework when the JVM ends, if the framework property {@code quoin.shutdown.hook} is true. bnd's launcher does not,
 * so on SIGTERM no component would be deactivated, and its leases would stay until they expire.
 */
@Component(
        service = {},
        immediate = true)
public final class ShutdownHook {
    private static final long STOP_MILLIS_MAX = 20_000;

    private final Thread hook;

    @Activate
    public ShutdownHook(BundleContext context) {
        hook = new Thread(() -> stopFramework(context), "quoin-shutdown");
        if (Boolean.parseBoolean(context.getProperty("quoin.shutdown.hook"))) {
            Runtime.getRuntime().addShutdownHook(hook);
        }
    }

    private static void stopFramework(BundleContext context) {
        Framework framework =
                context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION).adapt(Framework.class);
        try {
            framework.stop();
            framework.waitForStop(STOP_MILLIS_MAX);
        } catch (BundleException e) {
            throw new IllegalStateException("cannot stop the framework", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Deactivate
    void remove() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is ending, and its hooks have started.
        }
    }
}
