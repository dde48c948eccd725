package dev.quoin.proxy.grpc;

import dev.quoin.api.settings.SettingsCheck;
import dev.quoin.proxy.host.ProxyHost;
import dev.quoin.proxy.host.ProxyRun;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Runs the gRPC proxy while it is configured. */
@Component(
        service = {},
        immediate = true,
        configurationPid = GrpcProxyConfig.PID + SettingsCheck.EFFECTIVE,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class GrpcProxyComponent {
    private final ProxyRun run;

    @Activate
    public GrpcProxyComponent(@Reference ProxyHost host, GrpcProxyConfig config) {
        run = ProxyRun.start(host, new GrpcProxy(config));
    }

    @Deactivate
    void stop() {
        run.close();
    }
}
