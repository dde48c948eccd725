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
public final class DiscoveryComponent {
    private static final Logger LOG = LoggerFactory.getLogger(DiscoveryComponent.class);
    private static final String OWN = "quoin.rsa.discovery";

    private final RemoteEndpoints remote;
    private final @Nullable Connection connection;

    private record Connection(
            Publisher publisher, Mirror mirror, ServiceRegistration<EndpointEventListener> registration) {}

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
        String framework = context.getProperty(Constants.FRAMEWORK_UUID);
        remote = new RemoteEndpoints(framework);
        if (client == null) {
            LOG.info("the discovery of remote services waits for a client that matches {}", config.client_target());
            connection = null;
            return;
        }
        Publisher publisher = new Publisher(
                client, Keys.of(config.prefix().strip() + framework + "/"), Duration.ofSeconds(config.ttl()));
        Mirror mirror = client.mirror(
                Keys.of(config.prefix().strip()),
                entries -> {
                    publisher.stored(entries);
                    remote.stored(entries);
                },
                status -> LOG.warn(
                        "cannot follow the remote endpoints, keeping the last: {} {}",
                        status.getCode(),
                        status.getDescription()));
        Map<String, Object> properties = Map.of(
                EndpointEventListener.ENDPOINT_LISTENER_SCOPE,
                "(endpoint.framework.uuid=" + framework + ")",
                OWN,
                true);
        connection = new Connection(
                publisher,
                mirror,
                context.registerService(
                        EndpointEventListener.class, publisher, FrameworkUtil.asDictionary(properties)));
    }

    @Reference(
            target = "(!(" + OWN + "=*))",
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC)
    void bindListener(EndpointEventListener listener, Map<String, Object> properties) {
        remote.listen(listener, properties.get(EndpointEventListener.ENDPOINT_LISTENER_SCOPE));
    }

    void updatedListener(EndpointEventListener listener, Map<String, Object> properties) {
        bindListener(listener, properties);
    }

    void unbindListener(EndpointEventListener listener) {
        remote.forget(listener);
    }

    @Deactivate
    void stop() throws InterruptedException {
        if (connection != null) {
            connection.registration().unregister();
            connection.mirror().close();
            connection.publisher().close();
        }
        remote.close();
    }
}
