package dev.quoin.config;

import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.client.Mirror;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationListener;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the saved configurations, and then follows the cluster's. The client is optional, because a member without a quorum
 * has none. The configuration is required, so that the component never starts on the wrong cluster.
 */
@Component(
        service = {},
        immediate = true,
        configurationPid = ClusterConfig.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class ConfigComponent {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigComponent.class);
    private static final String STATE_FILE = "quoin.config";

    private final ServiceRegistration<ConfigurationListener> listener;
    private final @Nullable Mirror mirror;

    @Activate
    public ConfigComponent(
            @Reference(
                            name = "client",
                            cardinality = ReferenceCardinality.OPTIONAL,
                            policyOption = ReferencePolicyOption.GREEDY)
                    @Nullable
                    Client client,
            @Reference(name = "admin") ConfigurationAdmin admin,
            BundleContext context,
            ClusterConfig config) {
        LocalConfigurations local = new LocalConfigurations(admin);
        Synchronizer synchronizer = new Synchronizer(
                Keys.of(config.prefix().strip()),
                new PidRules(config.denied$_$pids()),
                new StateFile(stateFile(context, config), config.prefix().strip()),
                local::replaceAll);
        listener = context.registerService(ConfigurationListener.class, local, null);
        synchronizer.restore();
        if (client == null) {
            LOG.info("cluster configurations wait for a client that matches {}", config.client_target());
        }
        mirror = client == null
                ? null
                : client.mirror(
                        Keys.of(config.prefix().strip()),
                        synchronizer::update,
                        status -> LOG.warn(
                                "cannot follow the cluster's configurations, keeping the last: {} {}",
                                status.getCode(),
                                status.getDescription()));
    }

    /** {@code bin/etcd} discards the bundles' own data at each start. */
    private static Path stateFile(BundleContext context, ClusterConfig config) {
        if (!config.state$_$file().isBlank()) {
            return Path.of(config.state$_$file().strip());
        }
        String dataDirectory = context.getProperty("quoin.data.dir");
        return dataDirectory == null ? context.getDataFile(STATE_FILE).toPath() : Path.of(dataDirectory, STATE_FILE);
    }

    @Deactivate
    void stop() {
        listener.unregister();
        if (mirror != null) {
            mirror.close();
        }
    }
}
