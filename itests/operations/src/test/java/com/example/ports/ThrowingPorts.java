package com.example.ports;

import dev.quoin.api.endpoint.PortsOpen;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** Throws when it is asked whether its ports are open. */
public final class ThrowingPorts implements BundleActivator {
    @Override
    public void start(BundleContext context) {
        PortsOpen open = () -> {
            throw new IllegalStateException("no answer about the ports");
        };
        context.registerService(PortsOpen.class, open, null);
    }

    @Override
    public void stop(BundleContext context) {
        // The framework unregisters the service.
    }
}
