package dev.quoin.server.admission;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.server.admission.PeerSurvey.Answer;
import dev.quoin.server.admission.View.Fact;
import dev.quoin.server.http.Responses;
import dev.quoin.server.membership.ConfChangeRules;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.PeerUrls;
import dev.quoin.server.service.MemberContext;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.stream.Stream;

/** Answers other members' requests. A request only says where to look: this member acts on what the process there reports. Any thread. */
final class Admissions {
    private static final int REQUESTS_MAX = 64;
    private static final int BODY_BYTES_MAX = 64 << 10;
    private static final int URLS_MAX = 16;

    private final MemberContext member;
    private final OwnState own;
    private final Actions actions;
    private final Semaphore requests = new Semaphore(REQUESTS_MAX);

    Admissions(MemberContext member, OwnState own, Actions actions) {
        this.member = member;
        this.own = own;
        this.actions = actions;
    }

    /** Returns false if the request is not for this package. */
    boolean answer(HttpRequest request, HttpResponder responder) {
        switch (request.path()) {
            case PeerState.PATH -> report(request, responder);
            case PeerSurvey.JOIN_PATH ->
                respond(request, responder, newcomer -> admit(newcomer, OwnState.isCertified(request)));
            case PeerSurvey.REACH_PATH -> respond(request, responder, this::reach);
            default -> {
                return false;
            }
        }
        return true;
    }

    private void report(HttpRequest request, HttpResponder responder) {
        if (!Responses.refusedMethod(request, responder)) {
            String id = request.parameter("id");
            long asker = id.matches("[0-9a-f]{1,16}") ? Long.parseUnsignedLong(id, 16) : 0;
            responder.respond(PeerSurvey.OK, Responses.JSON, own.report(request, asker));
        }
    }

    /** Passes on the state that another process has posted about itself, and responds with the obstacle or with an empty text. */
    private void respond(
            HttpRequest request, HttpResponder responder, Function<PeerState, CompletableFuture<Void>> handler) {
        if (Responses.refusedMethod(request, responder, "POST")) {
            return;
        }
        PeerState claim = request.body().length > BODY_BYTES_MAX
                ? null
                : PeerState.parse(request.body()).orElse(null);
        if (claim == null
                || claim.id() == 0
                || !claim.self().started()
                || claim.self().peerUrls().size() > URLS_MAX
                || claim.self().peerUrls().isEmpty()
                || !PeerUrls.valid(urlsOf(claim), member.membership().clusterVersion())) {
            Responses.refuse(responder, 400, Map.of(), "the request has no valid member ID, name and peer URLs");
        } else if (!requests.tryAcquire()) {
            Responses.refuse(responder, 429, Map.of(), member.options().name() + " has too many such requests");
        } else {
            var unused = completedFuture(claim).thenCompose(handler).whenComplete((done, refusal) -> {
                requests.release();
                String text = refusal == null ? "" : PeerSurvey.text(refusal);
                responder.respond(refusal == null ? PeerSurvey.OK : 409, Responses.TEXT, text + "\n");
            });
        }
    }

    private static List<String> urlsOf(PeerState claim) {
        return Stream.concat(claim.self().peerUrls().stream(), Stream.ofNullable(claim.listedUrl()))
                .distinct()
                .toList();
    }

    /** The read lets this member apply all earlier changes before it decides. */
    private CompletableFuture<Void> admit(PeerState newcomer, boolean isCertified) {
        if (!own.get(member.id()).admits()) {
            return PeerSurvey.refusal(member.options().name() + " does not serve as a voter with --members");
        }
        return own.ask(Stream.concat(own.allUrls().stream(), urlsOf(newcomer).stream())
                        .toList())
                .thenCompose(
                        answers -> actions.confirmQuorum().thenCompose(done -> decide(newcomer, isCertified, answers)));
    }

    private CompletableFuture<Void> decide(PeerState newcomer, boolean isCertified, List<Answer> answers) {
        Membership membership = member.membership();
        ConfChangeRules rules =
                new ConfChangeRules(membership, member.options().cluster().maxLearners());
        Set<Fact> facts = EnumSet.noneOf(Fact.class);
        if (rules.takesLearner()) {
            facts.add(Fact.ROOM_FOR_LEARNER);
        }
        if (isCertified) {
            facts.add(Fact.NEWCOMER_CERTIFIED);
        }
        Step step = Planner.next(own.view(membership.members(), answers, facts, newcomer));
        return step instanceof Step.Wait ? PeerSurvey.refusal(step.problem()) : actions.take(step);
    }

    /** The connections that a member has say nothing about its URL, since they may have been made to its former one. */
    private CompletableFuture<Void> reach(PeerState other) {
        String name = member.options().name();
        if (other.clusterId() != member.clusterId() || member.membership().member(other.id()) == null) {
            return PeerSurvey.refusal(name + " does not know this member");
        }
        return own.ask(other.self().peerUrls())
                .thenCompose(answers -> answers.stream().map(Answer::state).anyMatch(other::isSameProcessAs)
                        ? CompletableFuture.allOf()
                        : PeerSurvey.refusal(name + " cannot reach it there; correct the URL"));
    }
}
