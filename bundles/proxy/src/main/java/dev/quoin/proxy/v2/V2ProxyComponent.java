package dev.quoin.proxy.v2;

import dev.quoin.api.discovery.DiscoverySettings;
import dev.quoin.api.settings.SettingsCheck;
import dev.quoin.proxy.host.ProxyHost;
import dev.quoin.proxy.host.ProxyRun;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Runs the v2 proxy while it is configured. */
@Component(
        service = {},
        immediate = true,
        configurationPid = V2ProxyConfig.PID + SettingsCheck.EFFECTIVE,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class V2ProxyComponent {
    private final ProxyRun run;

    @Activate
    public V2ProxyComponent(@Reference ProxyHost host, V2ProxyConfig config, Map<String, Object> properties) {
        run = ProxyRun.start(host, new V2Proxy(config, DiscoverySettings.of(properties)));
    }

    @Deactivate
    void stop() {
        run.close();
    }
}
