package dev.quoin.server.status;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.server.http.Responses;
import dev.quoin.server.membership.MemberIds;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** Serves this member's report to other members, and the comparison of all members to root. Runs on event loops. */
public record StatusPages(StatusMonitor monitor, LocalMember member) {
    public static final String PEER_PATH = "/quoin/status";
    public static final String CLIENT_PATH = "/quoin/cluster";

    public void answerPeer(HttpRequest request, HttpResponder responder) {
        String cluster = request.header("x-etcd-cluster-id");
        if (!cluster.isEmpty() && !cluster.equals(MemberIds.hex(member.clusterId()))) {
            Responses.refuse(responder, 412, Map.of(), "cluster ID mismatch");
            return;
        }
        CompletableFuture<Report> report = request.parameter("brief").equals("true")
                ? CompletableFuture.completedFuture(member.report())
                : monitor.report(member);
        send(report.thenApply(own -> own.json(member.id())), responder);
    }

    /** Sends the comparison if {@code requireRoot} authorises the caller. No request filter takes part in that. */
    public void answerClient(
            HttpRequest request, HttpResponder responder, BiConsumer<Caller, Reply<String>> requireRoot) {
        // A browser presents its certificate on behalf of any page.
        String commonName = request.header("origin").isEmpty() ? request.commonName() : "";
        Caller caller = new Caller(request.header("authorization").replaceFirst("^Bearer +", ""), commonName);
        requireRoot.accept(caller, new Reply<>() {
            @Override
            public void done(String user) {
                send(monitor.compare(member).thenApply(all -> all.json().toString()), responder);
            }

            @Override
            public void failed(MemberException refusal) {
                int status =
                        switch (refusal.code()) {
                            case PERMISSION_DENIED -> 403;
                            case INVALID_ARGUMENT, UNAUTHENTICATED -> 401;
                            default -> 503;
                        };
                Responses.refuse(responder, status, Map.of(), refusal.text());
            }
        });
    }

    private static void send(CompletableFuture<String> json, HttpResponder responder) {
        var unused = json.whenComplete((body, failure) -> {
            if (failure == null) {
                responder.respond(
                        200,
                        Map.of(
                                "Content-Type",
                                Responses.JSON,
                                "Cache-Control",
                                "no-store",
                                "X-Content-Type-Options",
                                "nosniff"),
                        body.getBytes(UTF_8));
            } else {
                Responses.refuse(responder, 500, Map.of(), "cannot collect the status: " + failure);
            }
        });
    }
}
