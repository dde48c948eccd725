package dev.quoin.server;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.metrics.RelayedMeters;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.status.MemberProblems;
import dev.quoin.api.status.Problem;
import dev.quoin.api.status.StatusSource;
import dev.quoin.rpc.etcdserverpb.AlarmType;
import dev.quoin.server.concurrent.ThreadExecutors;
import dev.quoin.server.http.Responses;
import dev.quoin.server.service.auth.AuthCalls;
import dev.quoin.server.status.AlarmProblems;
import dev.quoin.server.status.StatusMonitor;
import dev.quoin.server.status.StatusPages;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Registers the pages and the service through which members are compared, and binds the sources of this member's status. */
@Component(
        immediate = true,
        property = {
            HttpHandler.PATHS + "=" + StatusPages.CLIENT_PATH,
            HttpHandler.PATHS + "=" + StatusPages.PEER_PATH,
            HttpHandler.LISTENERS + "=client",
            HttpHandler.LISTENERS + "=peer"
        })
public final class StatusComponent implements HttpHandler, MemberProblems {
    private final RelayedMeters meters = new RelayedMeters();
    private final StatusMonitor monitor = new StatusMonitor(
            () -> running()
                    .filter(EtcdServer::ready)
                    .map(server -> server.services().localMember()),
            new ThreadExecutors(),
            meters);

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policyOption = ReferencePolicyOption.GREEDY)
    private volatile @Nullable MemberComponent member;

    @Activate
    void start() {
        monitor.start();
    }

    @Deactivate
    void stop() {
        monitor.close();
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void bindSource(StatusSource source) {
        monitor.add(source);
    }

    void unbindSource(StatusSource source) {
        monitor.remove(source);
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
    public List<Problem> problems() {
        Optional<EtcdServer> server = running();
        return Stream.of(
                        monitor.problems(),
                        server.map(StatusComponent::alarms).orElse(List.of()),
                        monitor.unreachablePeers(),
                        server.map(MemberHealth::new)
                                .map(MemberHealth::voterWarnings)
                                .orElse(List.of()))
                .flatMap(List::stream)
                .toList();
    }

    private static List<Problem> alarms(EtcdServer server) {
        return AlarmProblems.of(
                server.state().alarms().get(AlarmType.NONE),
                server.state().membership().members());
    }

    /** A starting member refuses at once, so that the command can use another one. */
    @Override
    public boolean waitsForMember(HttpRequest head) {
        return false;
    }

    @Override
    public boolean isEssential(HttpRequest head) {
        return false;
    }

    @Override
    public void handle(HttpRequest request, HttpResponder responder) {
        boolean peer = request.listener().equals("peer");
        EtcdServer server = running().orElse(null);
        if (!request.path().equals(peer ? StatusPages.PEER_PATH : StatusPages.CLIENT_PATH)) {
            Responses.notFound(responder);
        } else if (server == null || !(peer || server.ready())) {
            // Until a member has caught up, it may not know that authentication is enabled.
            Responses.refuse(
                    responder,
                    503,
                    Map.of(),
                    server == null
                            ? EtcdError.STOPPED.text()
                            : "the member is starting: "
                                    + server.waitingFor().map(Problem::text).orElse(""));
        } else if (!Responses.refusedMethod(request, responder)) {
            StatusPages pages = new StatusPages(monitor, server.services().localMember());
            AuthCalls auth = server.services().auth().service();
            if (peer) {
                pages.answerPeer(request, responder);
            } else {
                pages.answerClient(
                        request, responder, (caller, reply) -> auth.requireRoot(caller, request.path(), reply));
            }
        }
    }

    private Optional<EtcdServer> running() {
        return Optional.ofNullable(member).map(MemberComponent::status).map(MemberStatus::running);
    }
}
