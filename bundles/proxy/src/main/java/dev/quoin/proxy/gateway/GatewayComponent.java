package dev.quoin.proxy.gateway;

import dev.quoin.api.discovery.SrvRecord;
import dev.quoin.api.settings.SettingsCheck;
import dev.quoin.proxy.host.ProxyException;
import dev.quoin.proxy.host.ProxyHost;
import dev.quoin.proxy.host.ProxyRun;
import dev.quoin.proxy.host.Settings;
import dev.quoin.proxy.host.SrvEndpoints;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Runs the gateway while it is configured. */
@Component(
        service = {},
        immediate = true,
        configurationPid = GatewayConfig.PID + SettingsCheck.EFFECTIVE,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class GatewayComponent {
    private final ProxyRun run;

    @Activate
    public GatewayComponent(@Reference ProxyHost host, GatewayConfig config) {
        run = ProxyRun.start(host, started -> open(started, config));
    }

    private static void open(ProxyRun run, GatewayConfig config)
            throws ProxyException, IOException, InterruptedException {
        List<SrvRecord> endpoints = SrvEndpoints.find(
                run,
                config.discovery$_$srv(),
                config.discovery$_$srv$_$name(),
                config.insecure$_$discovery(),
                config.trusted$_$ca$_$file());
        if (endpoints.isEmpty()) {
            endpoints = Addresses.endpoints(Settings.list(config.endpoints()));
        }
        InetSocketAddress address = Addresses.listen(config.listen$_$addr(), endpoints);
        run.own(new TcpGateway(endpoints, config.retry$_$delay())).listen(address);
        run.serving();
    }

    @Deactivate
    void stop() {
        run.close();
    }
}
