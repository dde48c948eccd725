package dev.quoin.endpoint;

import dev.quoin.api.backlog.RequestBacklog;
import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.PortsOpen;
import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.providers.Providers;
import dev.quoin.api.settings.SettingsCheck;
import dev.quoin.api.trial.CallCounter;
import dev.quoin.api.trial.CallCounters;
import dev.quoin.calls.CallScopes;
import dev.quoin.common.netty.Gate;
import io.grpc.BindableService;
import java.io.Flushable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Keeps the listeners open while services and handlers come and go. A starting member waits for them. */
@Component(
        service = {
            PortsOpen.class,
            BooleanSupplier.class,
            CallCounters.class,
            Flushable.class,
            RequestBacklog.class,
            EndpointComponent.class
        },
        property = "quoin.role=" + ServiceRoles.PORTS_OPEN,
        immediate = true,
        configurationPid = EndpointConfig.PID + SettingsCheck.EFFECTIVE,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class EndpointComponent implements PortsOpen, CallCounters, Flushable, RequestBacklog {
    /** The peer ports stay open this long without a member, whose bundles may just be being replaced. */
    private static final Duration MEMBER_ABSENCE_MAX = Duration.ofSeconds(10);

    private final Gate peers = new Gate();
    private final LiveEndpoint endpoint;
    private final CallScopes scopes;

    @Activate
    public EndpointComponent(
            BundleContext context,
            @Reference CallMetering calls,
            @Reference PeerTlsComponent peerTls,
            @Reference ClientGate clients,
            @Reference LeadershipTransfer leadershipTransfer,
            @Reference KeptSockets sockets,
            @Reference Readiness readiness,
            @Reference FailureReport failure) {
        scopes = new CallScopes(context);
        endpoint = new LiveEndpoint(
                peers,
                peerTls.protection(),
                calls.metering(),
                leadershipTransfer::begin,
                clients.gate,
                sockets,
                readiness,
                failure);
    }

    @Activate
    @Modified
    void configure(EndpointConfig config) {
        endpoint.configure(config);
    }

    @Override
    public boolean getAsBoolean() {
        return endpoint.settled();
    }

    @Override
    public List<CallCounter> counters() {
        return scopes.counters();
    }

    /** Drains the client ports. The launcher, which sees only the JDK's interfaces, calls it before it stops the framework. */
    @Override
    public void flush() {
        endpoint.drain();
    }

    @Override
    public CompletionStage<Void> whenRead() {
        return endpoint.whenRead();
    }

    void reconnectClients() {
        endpoint.reconnectClients();
    }

    @Deactivate
    void deactivate() {
        endpoint.close();
        scopes.close();
    }

    /** The bundle {@code server} registers this service as soon as it starts, whether or not its member can. */
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindServer(ServiceReference<Providers> server) {
        endpoint.servePeers();
    }

    void unbindServer(ServiceReference<Providers> server) {
        endpoint.servePeersNoMore(MEMBER_ABSENCE_MAX);
    }

    /** A fault for tests: cuts the incoming peer connections while the marker service is registered. */
    @Reference(
            target = "(quoin.role=" + ServiceRoles.ISOLATED + ")",
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindIsolated(Runnable marker) {
        peers.cut();
    }

    void unbindIsolated(Runnable marker) {
        peers.open();
    }

    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindService(BindableService service, ServiceReference<BindableService> reference) {
        endpoint.services().add(service, scopes.of(reference));
    }

    void unbindService(BindableService service, ServiceReference<BindableService> reference) {
        endpoint.services().remove(service, scopes.absence(reference));
    }

    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindHandler(HttpHandler handler, ServiceReference<HttpHandler> page) {
        endpoint.addHandler(
                handler,
                scopes.of(page),
                page.getProperty(HttpHandler.PATHS),
                page.getProperty(HttpHandler.LISTENERS),
                page.getProperty(Constants.SERVICE_RANKING) instanceof Integer ranking ? ranking : 0);
    }

    void unbindHandler(HttpHandler handler, ServiceReference<HttpHandler> page) {
        endpoint.removeHandler(handler, scopes.absence(page));
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindMeters(Meters meters) {
        endpoint.measure(meters);
    }

    void unbindMeters(Meters meters) {
        endpoint.measureNoMore(meters);
    }
}
