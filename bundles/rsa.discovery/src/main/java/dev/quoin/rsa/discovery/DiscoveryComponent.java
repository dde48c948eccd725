package dev.quoin.rsa.discovery;

import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.client.Mirror;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.remoteserviceadmin.EndpointEventListener;
import org.osgi.service.remoteserviceadmin.EndpointListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Announces this framework's endpoints and reports the others'. Without its configuration it joins no cluster. */
@Component(
        service = {},
        immediate = true,
        configurationPid = DiscoveryConfig.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Capability(
        namespace = "osgi.remoteserviceadmin.discovery",
        version = "1.1.0",
        attribute = "protocols:List<String>=etcd")
@SuppressWarnings("deprecation") // the specification requires EndpointListener beside EndpointEventListener
public final class DiscoveryComponent {
    private static final Logger LOG = LoggerFactory.getLogger(DiscoveryComponent.class);
    private static final String OWN = "quoin.rsa.discovery";
    private static final String SCOPE = EndpointEventListener.ENDPOINT_LISTENER_SCOPE;
    private static final String EVENT_LISTENER = "org.osgi.service.remoteserviceadmin.EndpointEventListener";

    private final BundleContext context;
    private final RemoteEndpoints remote;
    private final @Nullable Connection connection;

    private record Connection(
            Publisher publisher, Mirror mirror, LocalEndpoints local, ServiceRegistration<?> registration) {}

    @Activate
    public DiscoveryComponent(
            @Reference(
                            name = "client",
                            cardinality = ReferenceCardinality.OPTIONAL,
                            policyOption = ReferencePolicyOption.GREEDY)
                    @Nullable
                    Client client,
            BundleContext context,
            DiscoveryConfig config) {
        if (config.ttl() < 2 || config.ttl() > 3600) {
            throw new IllegalArgumentException(DiscoveryConfig.PID + ": ttl must be 2 to 3600 seconds");
        }
        this.context = context;
        String framework = context.getProperty(Constants.FRAMEWORK_UUID);
        remote = new RemoteEndpoints(framework);
        if (client == null) {
            LOG.info("the discovery of remote services waits for a client that matches {}", config.client_target());
            connection = null;
            return;
        }
        Publisher publisher =
                new Publisher(client, config.prefix().strip() + framework + "/", Duration.ofSeconds(config.ttl()));
        Mirror mirror = client.mirror(
                Keys.of(config.prefix().strip()),
                remote::stored,
                status -> LOG.warn(
                        "cannot follow the remote endpoints, keeping the last: {} {}",
                        status.getCode(),
                        status.getDescription()));
        LocalEndpoints local = new LocalEndpoints(publisher);
        context.addBundleListener(local);
        Map<String, Object> properties = Map.of(SCOPE, "(endpoint.framework.uuid=" + framework + ")", OWN, true);
        String[] interfaces = {EVENT_LISTENER, EndpointListener.class.getName()};
        connection = new Connection(
                publisher,
                mirror,
                local,
                context.registerService(interfaces, local, FrameworkUtil.asDictionary(properties)));
    }

    @Reference(
            target = "(!(" + OWN + "=*))",
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC)
    void bindListener(EndpointEventListener listener, ServiceReference<?> service) {
        remote.listen(service, listener, service.getProperty(SCOPE));
    }

    void updatedListener(EndpointEventListener listener, ServiceReference<?> service) {
        bindListener(listener, service);
    }

    void unbindListener(ServiceReference<?> service) {
        remote.forget(service);
    }

    @Reference(
            target = "(!(objectClass=" + EVENT_LISTENER + "))",
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC)
    void bindDeprecatedListener(EndpointListener listener, ServiceReference<?> service) {
        remote.listenDeprecated(service, listener, service.getProperty(SCOPE));
    }

    void updatedDeprecatedListener(EndpointListener listener, ServiceReference<?> service) {
        bindDeprecatedListener(listener, service);
    }

    void unbindDeprecatedListener(ServiceReference<?> service) {
        remote.forget(service);
    }

    @Deactivate
    void stop() throws InterruptedException {
        if (connection != null) {
            connection.registration().unregister();
            context.removeBundleListener(connection.local());
            connection.mirror().close();
            connection.publisher().close();
        }
        remote.close();
    }
}
