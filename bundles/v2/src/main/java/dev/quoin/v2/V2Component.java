package dev.quoin.v2;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.metrics.RelayedMeters;
import dev.quoin.api.operations.Absence;
import dev.quoin.api.server.Member;
import dev.quoin.api.settings.SettingsCheck;
import dev.quoin.v2.cluster.LogLevelHandler;
import dev.quoin.v2.http.Exchange;
import org.jspecify.annotations.Nullable;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Puts the v2 API on the client listeners. It stays there while the member is away. */
@Component(
        configurationPid = {
            V2Config.ENDPOINT_PID + SettingsCheck.EFFECTIVE,
            V2Config.MEMBER_PID + SettingsCheck.EFFECTIVE
        },
        property = {
            HttpHandler.PATHS + "=/v2",
            HttpHandler.PATHS + "=/v2/",
            HttpHandler.PATHS + "=/config/local/log",
            HttpHandler.LISTENERS + "=client"
        })
public final class V2Component implements HttpHandler {

    private final RelayedMeters meters = new RelayedMeters();
    private final V2Routes routes;
    private volatile V2Settings settings;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Member member;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable Absence absence;

    @Activate
    public V2Component(@Reference ConfigurationAdmin configurations, V2Config config) {
        settings = V2Settings.of(config);
        routes = new V2Routes(meters, new LogLevelHandler(configurations), () -> absence);
    }

    @Modified
    void modified(V2Config config) {
        settings = V2Settings.of(config);
    }

    @Deactivate
    void stop() {
        routes.close();
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindMeters(Meters bound) {
        meters.bind(bound);
    }

    void unbindMeters(Meters bound) {
        meters.unbind(bound);
    }

    @Override
    public void handle(HttpRequest request, HttpResponder responder) {
        routes.handle(member, settings, request, responder);
    }

    @Override
    public boolean isEssential(HttpRequest head) {
        return head.method().equals("DELETE") || head.parameter("refresh").equals("true");
    }

    @Override
    public void refuse(HttpRequest head, HttpResponder responder, String reason) {
        V2Routes.unavailable(new Exchange(head, responder), reason);
    }
}
