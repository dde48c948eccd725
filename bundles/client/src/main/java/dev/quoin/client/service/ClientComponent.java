package dev.quoin.client.service;

import dev.quoin.client.Client;
import dev.quoin.client.Logins;
import io.grpc.Channel;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.AllServiceListener;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/**
 * Publishes {@link Client} while the member serves, also during an update of {@code v3}, and {@link Logins} from the time when
 * it first serves. Each bundle gets its own client, closed when it is released. The channels are optional, because a proxy's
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

    /** The service is named, not imported, because this bundle also runs without Quoin's API. */
    private static final String READY = "(objectClass=dev.quoin.api.server.Ready)";

    private final BundleContext context;
    private final MemberChannel member = new MemberChannel();
    private final AtomicReference<@Nullable ServiceRegistration<?>> client = new AtomicReference<>();
    private final AtomicReference<@Nullable ServiceRegistration<?>> logins = new AtomicReference<>();
    private final AllServiceListener readyListener = this::readyChanged;

    @Activate
    public ClientComponent(BundleContext context) throws InvalidSyntaxException {
        this.context = context;
        context.addServiceListener(readyListener, READY);
    }

    @Reference(
            target = "(quoin.role=member)",
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC)
    void bindChannel(Channel channel) {
        member.serving.set(channel);
        if (client.get() == null) {
            client.set(context.registerService(
                    Client.class,
                    new ClientPerBundle(() -> Client.over(member)),
                    FrameworkUtil.asDictionary(Map.of("quoin.role", "member"))));
        }
        if (logins.get() == null) {
            logins.set(context.registerService(Logins.class, new MemberLogins(member), null));
        }
    }

    /** When {@code v3} stops, its other channel goes first. So if that one is still there, it is the member that stops. */
    void unbindChannel(Channel channel) {
        if (member.waiting.get() != null) {
            unregister(client);
        }
        member.serving.compareAndSet(channel, null);
    }

    /** The member may also stop while {@code v3} is away. */
    private void readyChanged(ServiceEvent event) {
        if (event.getType() == ServiceEvent.UNREGISTERING && member.serving.get() == null) {
            unregister(client);
        }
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
        context.removeServiceListener(readyListener);
        unregister(client);
        unregister(logins);
    }

    private static void unregister(AtomicReference<@Nullable ServiceRegistration<?>> service) {
        ServiceRegistration<?> registration = service.getAndSet(null);
        if (registration != null) {
            registration.unregister();
        }
    }
}
