package dev.quoin.server.config;

import dev.quoin.api.discovery.Discovery;
import dev.quoin.api.discovery.DiscoverySettings;
import dev.quoin.api.settings.SettingsCheck;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;

/** The member's discovery flags, and the service that acts on them. Both may change without disturbing a running member. */
@Component(
        service = DiscoverySource.class,
        configurationPid = MemberConfig.PID + SettingsCheck.EFFECTIVE,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class DiscoverySource {
    private volatile DiscoverySettings settings = new DiscoverySettings(Map.of());

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable Discovery service;

    @Activate
    @Modified
    void configure(Map<String, Object> properties) {
        settings = DiscoverySettings.of(properties);
    }

    public DiscoverySettings settings() {
        return settings;
    }

    /** Null while the bundle is not active. */
    public @Nullable Discovery service() {
        return service;
    }
}
