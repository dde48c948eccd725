package com.example.ports;

import java.util.Map;
import java.util.function.BooleanSupplier;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;

/** Throws when it is asked whether its ports are open. */
public final class ThrowingPorts implements BundleActivator {
    @Override
    public void start(BundleContext context) {
        BooleanSupplier open = () -> {
            throw new IllegalStateException("no answer about the ports");
        };
        context.registerService(
                BooleanSupplier.class, open, FrameworkUtil.asDictionary(Map.of("quoin.role", "ports-open")));
    }

    @Override
    public void stop(BundleContext context) {
        // The framework unregisters the service.
    }
}
