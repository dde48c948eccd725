package dev.quoin.server.config;

import dev.quoin.api.discovery.Discovery;
import dev.quoin.api.discovery.DiscoveryException;
import dev.quoin.api.discovery.DiscoverySettings;
import dev.quoin.api.endpoint.PortsOpen;
import dev.quoin.api.join.JoinSettings;
import dev.quoin.api.join.Joining;
import dev.quoin.api.settings.SettingsCheck;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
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

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable PortsOpen ports;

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

    /** Returns the value of {@code --join-replace}. */
    public boolean replaces() {
        return Boolean.parseBoolean(joinSettings.get("join-replace"));
    }

    public boolean portsAreOpen() {
        PortsOpen present = ports;
        return present != null && present.getAsBoolean();
    }

    /** Asks once for a learner's promotion. */
    public CompletableFuture<Void> promote(long id, List<String> endpoints) {
        Joining present = joining;
        return present == null
                ? CompletableFuture.failedFuture(new DiscoveryException("the bundle discovery is not running"))
                : present.promote(joinSettings, id, endpoints);
    }
}
