package dev.quoin.server.admission;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.server.http.Responses;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.service.MemberContext;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/**
 * Finds out whether another member can connect to the URLs that this one advertises. The connections that it has say nothing about that,
 * since they may have been made to its former URL. Any thread.
 */
final class ReachCheck {
    static final String PATH = "/quoin/reach";

    private static final int REQUESTS_MAX = 64;
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;

    private final MemberContext member;
    private final OwnState own;
    private final Semaphore requests = new Semaphore(REQUESTS_MAX);

    ReachCheck(MemberContext member, OwnState own) {
        this.member = member;
        this.own = own;
    }

    /**
     * Asks the members at these URLs, and fails unless one of them reaches this process. etcd and releases before 1.4 cannot try it, so
     * the check passes if there are only such members.
     */
    CompletableFuture<Void> ask(Collection<String> urls) {
        PeerState self = own.get(member.id());
        List<CompletableFuture<PeerSurvey.Outcome>> asked =
                urls.stream().map(url -> own.survey().post(url, PATH, self)).toList();
        return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .thenCompose(all -> {
                    List<PeerSurvey.Outcome> outcomes = asked.stream()
                            .map(CompletableFuture::join)
                            .filter(outcome -> outcome.status() != NOT_FOUND)
                            .toList();
                    return outcomes.isEmpty() || outcomes.stream().anyMatch(outcome -> outcome.status() == OK)
                            ? CompletableFuture.allOf()
                            : Refusal.because(outcomes.get(0).text());
                });
    }

    /** Answers {@link #PATH}, for members of this cluster only. */
    void handle(HttpRequest request, HttpResponder responder) {
        PeerState claim = own.claim(request, responder);
        if (claim == null) {
            return;
        }
        ClusterMember other = claim.self();
        String name = member.options().name();
        if (!claim.runs(member.clusterId(), other.id()) || member.membership().member(other.id()) == null) {
            Responses.refuse(responder, 409, Map.of(), name + " does not know this member");
        } else if (!requests.tryAcquire()) {
            Responses.refuse(responder, 429, Map.of(), name + " has too many such requests");
        } else {
            var unused = own.survey().states(other.peerUrls(), other.id()).thenAccept(states -> {
                requests.release();
                if (states.stream().anyMatch(claim::isSameProcessAs)) {
                    responder.respond(OK, Responses.TEXT, "\n");
                } else {
                    Responses.refuse(responder, 409, Map.of(), name + " cannot reach it there; correct the URL");
                }
            });
        }
    }
}
