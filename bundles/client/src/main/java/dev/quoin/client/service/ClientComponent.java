package dev.quoin.client.service;

import dev.quoin.client.Client;
import io.grpc.Channel;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceFactory;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/**
 * Publishes a {@link Client} over the member's in-process channel. Each bundle gets its own, closed when it is released. The
 * channel is optional, because a proxy's framework never has one.
 */
@Component(
        service = {},
        immediate = true)
@Capability(namespace = "osgi.service", uses = Client.class, attribute = ClientComponent.PUBLISHED)
public final class ClientComponent {
    static final String PUBLISHED = "objectClass:List<String>=\"dev.quoin.client.Client\"";

    private final BundleContext context;
    private final Map<Channel, ServiceRegistration<Client>> registrations = new ConcurrentHashMap<>();

    @Activate
    public ClientComponent(BundleContext context) {
        this.context = context;
    }

    @Reference(
            target = "(quoin.role=member)",
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC)
    void bindChannel(Channel channel) {
        ServiceFactory<Client> clients = new ClientPerBundle(() -> Client.over(channel));
        registrations.put(
                channel,
                context.registerService(
                        Client.class, clients, FrameworkUtil.asDictionary(Map.of("quoin.role", "member"))));
    }

    void unbindChannel(Channel channel) {
        ServiceRegistration<Client> registration = registrations.remove(channel);
        if (registration != null) {
            registration.unregister();
        }
    }
}
