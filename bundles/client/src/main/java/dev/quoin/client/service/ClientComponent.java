package dev.quoin.client.service;

import dev.quoin.client.Client;
import io.grpc.Channel;
import java.util.Map;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceFactory;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Publishes a {@link Client} over the member's in-process channel. Each bundle gets its own, closed when it is released. */
@Component(
        service = {},
        immediate = true)
@Capability(namespace = "osgi.service", uses = Client.class, attribute = ClientComponent.PUBLISHED)
public final class ClientComponent {
    static final String PUBLISHED = "objectClass:List<String>=\"dev.quoin.client.Client\"";

    private final ServiceRegistration<Client> registration;

    @Activate
    public ClientComponent(@Reference(target = "(quoin.role=member)") Channel channel, BundleContext context) {
        ServiceFactory<Client> clients = new ServiceFactory<>() {
            @Override
            public Client getService(Bundle bundle, ServiceRegistration<Client> registered) {
                return Client.over(channel);
            }

            @Override
            public void ungetService(Bundle bundle, ServiceRegistration<Client> registered, Client client) {
                client.close();
            }
        };
        registration = context.registerService(
                Client.class, clients, FrameworkUtil.asDictionary(Map.of("quoin.role", "member")));
    }

    @Deactivate
    void stop() {
        registration.unregister();
    }
}
