package dev.quoin.client.service;

import dev.quoin.client.Client;
import dev.quoin.client.Logins;
import io.grpc.Channel;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/**
 * Publishes {@link Client} and {@link Logins} when the member first serves, and keeps them while the member or {@code v3}
 * restarts. Each bundle gets its own client, closed when it is released. The channels are optional, because a proxy's
 * framework never has them.
 */
@Component(
        service = {},
        immediate = true)
@Capability(namespace = "osgi.service", uses = Client.class, attribute = ClientComponent.CLIENT)
@Capability(namespace = "osgi.service", uses = Logins.class, attribute = ClientComponent.LOGINS)
public final class ClientComponent {
    static final String CLIENT = "objectClass:List<String>=\"dev.quoin.client.Client\"";
    static final String LOGINS = "objectClass:List<String>=\"dev.quoin.client.Logins\"";

    private final BundleContext context;
    private final MemberChannel member = new MemberChannel();
    private final AtomicBoolean published = new AtomicBoolean();
    private final Queue<ServiceRegistration<?>> registrations = new ConcurrentLinkedQueue<>();

    @Activate
    public ClientComponent(BundleContext context) {
        this.context = context;
    }

    @Reference(
            target = "(quoin.role=member)",
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC)
    void bindChannel(Channel channel) {
        member.serving.set(channel);
        if (published.compareAndSet(false, true)) {
            registrations.add(context.registerService(
                    Client.class,
                    new ClientPerBundle(() -> Client.over(member)),
                    FrameworkUtil.asDictionary(Map.of("quoin.role", "member"))));
            registrations.add(context.registerService(Logins.class, new MemberLogins(member), null));
        }
    }

    void unbindChannel(Channel channel) {
        member.serving.compareAndSet(channel, null);
    }

    @Reference(
            target = "(quoin.role=api)",
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC)
    void bindApi(Channel channel) {
        member.waiting.set(channel);
    }

    void unbindApi(Channel channel) {
        member.waiting.compareAndSet(channel, null);
    }

    @Deactivate
    void stop() {
        registrations.forEach(ServiceRegistration::unregister);
    }
}
