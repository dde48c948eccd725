package dev.quoin.peer;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.endpoint.HttpUpload;
import dev.quoin.api.endpoint.ServiceRoles;
import dev.quoin.api.endpoint.StreamingHttpHandler;
import dev.quoin.api.env.Clock;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.peer.LocalPeer;
import dev.quoin.api.peer.PeerReceiver;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.peer.PeerTransport;
import dev.quoin.api.peer.PeerTransports;
import dev.quoin.api.peertls.PeerTlsPolicy;
import dev.quoin.api.server.Ready;
import dev.quoin.api.settings.SettingsCheck;
import dev.quoin.common.netty.Gate;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Registers {@link HttpTransports} and its HTTP handler as services. */
@Component(
        configurationPid = "dev.quoin.endpoint" + SettingsCheck.EFFECTIVE,
        service = {PeerTransports.class, HttpHandler.class},
        property = {HttpHandler.PATHS + "=/raft", HttpHandler.PATHS + "=/raft/", HttpHandler.LISTENERS + "=peer"})
public final class PeerComponent implements PeerTransports, StreamingHttpHandler {
    private final Gate gate = new Gate();
    private final HttpTransports transports;

    @Activate
    public PeerComponent(@Reference Clock clock) {
        transports = new HttpTransports(clock, gate);
    }

    /** The listeners' settings, of which the transport must know one even while their bundle is stopped. */
    @Activate
    @Modified
    void configure(Map<String, Object> settings) {
        // A configuration that is withdrawn, as after an error in it, does not turn the protection off.
        if (settings.containsKey("service.pid")) {
            transports.expectKeyFile(settings.get("peer-ca-key-file") instanceof String file && !file.isEmpty());
        }
    }

    @Deactivate
    void deactivate() {
        transports.close();
    }

    /** A fault for tests: cuts the outgoing peer connections while the marker service is registered. */
    @Reference(
            target = "(quoin.role=" + ServiceRoles.ISOLATED + ")",
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindIsolated(Runnable marker) {
        gate.cut();
    }

    void unbindIsolated(Runnable marker) {
        gate.open();
    }

    /** A fault for tests: delays the outgoing peer connections while the service is registered. */
    @Reference(
            target = "(quoin.peer.delay=true)",
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC)
    void bindDelays(ToLongFunction<String> roundTripNanos) {
        transports.delays().bind(roundTripNanos);
    }

    void unbindDelays(ToLongFunction<String> roundTripNanos) {
        transports.delays().unbind(roundTripNanos);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindTls(PeerTlsPolicy tls) {
        transports.secure(tls);
    }

    void unbindTls(PeerTlsPolicy tls) {
        if (transports.security() == tls) {
            transports.secure(null);
        }
    }

    @Reference(service = Ready.class, cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    void bindReady(Map<String, Object> properties) {
        transports.serving(true);
    }

    void unbindReady(Map<String, Object> properties) {
        transports.serving(false);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindMeters(Meters meters) {
        transports.meters().bind(meters);
    }

    void unbindMeters(Meters meters) {
        transports.meters().unbind(meters);
    }

    @Override
    public PeerTransport open(LocalPeer local, PeerReceiver receiver) {
        return transports.open(local, receiver);
    }

    @Override
    public PeerRequests requests() {
        return transports.requests();
    }

    @Override
    public void handle(HttpRequest request, HttpResponder responder) {
        transports.handler().handle(request, responder);
    }

    @Override
    public boolean streams(HttpRequest head) {
        return transports.handler().streams(head);
    }

    @Override
    public HttpUpload begin(HttpRequest head, HttpResponder responder) {
        return transports.handler().begin(head, responder);
    }
}
