package dev.quoin.lib.isolated;

import dev.quoin.lib.grpc.EarlyTraces;
import dev.quoin.lib.xodus.SharedThreads;
import java.util.List;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** Runs the activators of the embedded bundles, which the framework treats as plain jars, and starts the hook. */
public final class LibraryActivators implements BundleActivator {
    private final List<BundleActivator> activators =
            List.of(new EarlyTraces(), new SharedThreads(), new ServiceEventFilter());

    @Override
    public void start(BundleContext context) throws Exception {
        for (BundleActivator activator : activators) {
            activator.start(context);
        }
    }

    @Override
    public void stop(BundleContext context) throws Exception {
        for (BundleActivator activator : activators) {
            activator.stop(context);
        }
    }
}
