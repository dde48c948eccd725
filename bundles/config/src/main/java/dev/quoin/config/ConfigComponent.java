package dev.quoin.config;

import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.client.Mirror;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.InvalidSyntaxException;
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
import org.osgi.service.component.runtime.ServiceComponentRuntime;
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
    private @Nullable Mirror mirror;
    private @Nullable Reporter reporter;
    private @Nullable FilterRecovery recovery;

    @Activate
    public ConfigComponent(
            @Reference(
                            name = "client",
                            cardinality = ReferenceCardinality.OPTIONAL,
                            policyOption = ReferencePolicyOption.GREEDY)
                    @Nullable
                    Client client,
            @Reference(name = "admin") ConfigurationAdmin admin,
            @Reference(name = "runtime") ServiceComponentRuntime runtime,
            BundleContext context,
            ClusterConfig config) {
        String prefix = config.prefix().strip();
        StateFile state = StateFile.read(stateFile(context, config), prefix);
        state.withholdWhile(() -> config.state$_$file().isBlank() && isDataEncrypted(admin));
        Report report = new Report(prefix);
        LocalConfigurations local = new LocalConfigurations(admin, state, report);
        PidRules rules = new PidRules(config.denied$_$pids());
        Synchronizer synchronizer = new Synchronizer(Keys.of(prefix), rules, state, report, local::replaceAll);
        listener = context.registerService(ConfigurationListener.class, local, null);
        synchronizer.restore();
        if (client == null) {
            LOG.info("cluster configurations wait for a client that matches {}", config.client_target());
            return;
        }
        mirror = client.mirror(Keys.of(prefix), synchronizer::update, status -> {
            synchronizer.stalled();
            LOG.warn(
                    "cannot follow the cluster's configurations, keeping the last: {} {}",
                    status.getCode(),
                    status.getDescription());
            report.problem("it cannot follow the keys: " + status.getCode() + " " + status.getDescription());
        });
        recovery = new FilterRecovery(client, prefix, new FilterPids(context, runtime, prefix, rules), synchronizer);
        recovery.start();
        String statusKey = config.status$_$prefix().strip() + context.getProperty(Constants.FRAMEWORK_UUID);
        if (config.status$_$prefix().isBlank()) {
            return;
        } else if (statusKey.startsWith(prefix)) {
            // Each report would be a change to report.
            LOG.warn("this framework reports no status, because its status-prefix is within its prefix");
            return;
        }
        reporter = new Reporter(client, statusKey, report);
        reporter.start();
    }

    /** The state holds the values of keys, and is read before the member has its providers, so these cannot encrypt it. */
    private static boolean isDataEncrypted(ConfigurationAdmin admin) {
        try {
            return admin.listConfigurations("(service.pid=dev.quoin.encryption)") != null;
        } catch (IOException | InvalidSyntaxException e) {
            LOG.warn("cannot find out whether the data directory is encrypted, so configurations are not saved", e);
            return true;
        }
    }

    /** {@code bin/etcd} and bnd's launcher discard the bundles' own data at each start. */
    private static Path stateFile(BundleContext context, ClusterConfig config) {
        if (!config.state$_$file().isBlank()) {
            return Path.of(config.state$_$file().strip());
        }
        String dataDirectory = context.getProperty("quoin.data.dir");
        return dataDirectory == null ? context.getDataFile(STATE_FILE).toPath() : Path.of(dataDirectory, STATE_FILE);
    }

    @Deactivate
    void stop() throws InterruptedException {
        listener.unregister();
        if (recovery != null) {
            recovery.close();
        }
        if (mirror != null) {
            mirror.close();
        }
        if (reporter != null) {
            reporter.close();
        }
    }
}
