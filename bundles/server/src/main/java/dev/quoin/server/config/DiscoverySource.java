package dev.quoin.server.config;

import dev.quoin.api.discovery.Discovery;
import dev.quoin.api.discovery.DiscoveryException;
import dev.quoin.api.discovery.DiscoverySettings;
import dev.quoin.api.endpoint.PortsOpen;
import dev.quoin.api.join.JoinSettings;
import dev.quoin.api.join.Joining;
import dev.quoin.api.providers.DeployedProviders;
import dev.quoin.api.settings.SettingsCheck;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;

/** The member's flags for discovery and joining, and the services that act on them. Both may change without disturbing a running member. */
@Component(
        service = DiscoverySource.class,
        configurationPid = MemberConfig.PID + SettingsCheck.EFFECTIVE,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class DiscoverySource {
    private volatile DiscoverySettings settings = new DiscoverySettings(Map.of());

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable Discovery service;

    private volatile JoinSettings joinSettings = JoinSettings.of(Map.of());

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable Joining joining;

    /** It is used as a {@link LazyService}. */
    @Reference(service = PortsOpen.class, cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable ServiceReference<PortsOpen> ports;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable DeployedProviders deployedProviders;

    @Activate
    private @Nullable BundleContext context;

    @Activate
    @Modified
    void configure(Map<String, Object> properties) {
        settings = DiscoverySettings.of(properties);
        joinSettings = JoinSettings.of(properties);
    }

    public DiscoverySettings settings() {
        return settings;
    }

    /** Null while the bundle is not active. */
    public @Nullable Discovery service() {
        return service;
    }

    public JoinSettings joinSettings() {
        return joinSettings;
    }

    /** Null while the bundle is not active. */
    public @Nullable Joining joining() {
        return joining;
    }

    /** Null unless the member follows deployments. */
    public @Nullable DeployedProviders deployedProviders() {
        return deployedProviders;
    }

    /** Returns the value of {@code --join-replace}. */
    public boolean replaces() {
        return Boolean.parseBoolean(joinSettings.get("join-replace"));
    }

    public boolean portsAreOpen() {
        ServiceReference<PortsOpen> reference = ports;
        return reference != null
                && context != null
                && new LazyService<>(context, reference).ask(PortsOpen::getAsBoolean, false);
    }

    /** Asks once for a learner's promotion. */
    public CompletableFuture<Void> promote(long id, List<String> endpoints) {
        Joining present = joining;
        return present == null
                ? CompletableFuture.failedFuture(new DiscoveryException("the bundle discovery is not running"))
                : present.promote(joinSettings, id, endpoints);
    }
}
