package dev.quoin.client.service;

import dev.quoin.client.Client;
import java.util.function.Supplier;
import org.osgi.framework.Bundle;
import org.osgi.framework.ServiceFactory;
import org.osgi.framework.ServiceRegistration;

/** Gives each bundle a client of its own, so that its watches and leases end when it releases the service. */
record ClientPerBundle(Supplier<Client> clients) implements ServiceFactory<Client> {
    @Override
    public Client getService(Bundle bundle, ServiceRegistration<Client> registration) {
        return clients.get();
    }

    @Override
    public void ungetService(Bundle bundle, ServiceRegistration<Client> registration, Client client) {
        client.close();
    }
}
