package dev.quoin.server;

import dev.quoin.api.server.Ready;
import org.osgi.framework.Bundle;
import org.osgi.framework.ServiceFactory;
import org.osgi.framework.ServiceRegistration;

/** For a supervisor without a framework, where nobody asks for the service. */
final class NoService implements ServiceFactory<Ready> {
    @Override
    public Ready getService(Bundle bundle, ServiceRegistration<Ready> registration) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void ungetService(Bundle bundle, ServiceRegistration<Ready> registration, Ready service) {}
}
