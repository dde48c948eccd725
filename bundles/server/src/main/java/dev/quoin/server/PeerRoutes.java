package dev.quoin.server;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.server.admission.ClusterSearch;
import dev.quoin.server.admission.PeerState;
import dev.quoin.server.http.QuoinHandlers;
import dev.quoin.server.http.Responses;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Registers the handlers of the peer port. They stay registered, and answer 503, while the member is stopped. */
@Component(
        property = {
            HttpHandler.PATHS + "=/members",
            HttpHandler.PATHS + "=/members/hashkv",
            HttpHandler.PATHS + "=/members/promote/",
            HttpHandler.PATHS + "=/leases",
            HttpHandler.PATHS + "=/leases/internal",
            HttpHandler.PATHS + "=/downgrade/enabled",
            HttpHandler.PATHS + "=" + QuoinHandlers.PATH,
            HttpHandler.LISTENERS + "=peer"
        })
public final class PeerRoutes implements HttpHandler {

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable MemberComponent member;

    @Activate
    public PeerRoutes() {}

    @Override
    public void handle(HttpRequest request, HttpResponder responder) {
        MemberComponent bound = member;
        EtcdServer running = bound == null ? null : bound.status().running();
        Optional<ClusterSearch> empty =
                bound == null ? Optional.empty() : bound.status().search();
        if (running != null) {
            running.services().answerPeer(request, responder);
        } else if (empty.isPresent() && request.path().equals(PeerState.PATH)) {
            responder.respond(200, Responses.JSON, empty.get().report(request));
        } else {
            responder.respond(503, "text/plain; charset=utf-8", "etcdserver: server stopped\n");
        }
    }
}
