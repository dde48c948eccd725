package dev.quoin.server.admission;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.allOf;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.raft.ConfChange;
import dev.quoin.api.raft.ConfChangeType;
import dev.quoin.api.server.AuthRequests;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.gocompat.admission.AdmissionPlanner;
import dev.quoin.gocompat.admission.AdmissionPlanner.RemoveLearner;
import dev.quoin.gocompat.admission.AdmissionPlanner.Replace;
import dev.quoin.gocompat.admission.AdmissionPlanner.Step;
import dev.quoin.gocompat.admission.AdmissionPlanner.Wait;
import dev.quoin.gocompat.admission.Silences;
import dev.quoin.server.http.Responses;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.ConfChangeRules;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.MembershipJson;
import dev.quoin.server.membership.Removal;
import dev.quoin.server.service.MemberContext;
import dev.quoin.server.service.RequestPipeline;
import dev.quoin.server.service.cluster.PeerAuthorization;
import dev.quoin.server.service.cluster.Promotions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers {@link PeerSurvey#JOIN_PATH}: makes the next change that turns a member of {@code --members} into a voter. That is the removal
 * of its former self or of an abandoned learner, its addition as a learner, or its promotion. Each request starts from the current
 * membership, so nothing has to be remembered across a crash. A request that has to wait writes nothing.
 *
 * <p>A request only says where to look. This member acts on what the process at a URL of its own list reports. For any other process, the
 * request needs the permission of {@code MemberAdd}. Any thread.
 */
final class Admissions {
    private static final int REQUESTS_MAX = 64;
    private static final String BUSY = "another membership change is under way";
    private static final Logger LOG = LoggerFactory.getLogger(Admissions.class);

    private final MemberContext member;
    private final RequestPipeline pipeline;
    private final Promotions promotions;
    private final OwnState own;
    private final PeerSurvey survey;
    private final Semaphore requests = new Semaphore(REQUESTS_MAX);

    /** Raft drops a configuration change while another is pending. */
    private final AtomicBoolean changing = new AtomicBoolean();

    private final Silences silences;

    Admissions(MemberContext member, RequestPipeline pipeline, Promotions promotions, OwnState own) {
        this.member = member;
        this.pipeline = pipeline;
        this.promotions = promotions;
        this.own = own;
        survey = own.survey();
        silences = new Silences(survey.timeout().multipliedBy(6));
    }

    /** Responds with the obstacle, or with an empty text after a change. */
    void handle(HttpRequest request, HttpResponder responder, AuthRequests auth) {
        PeerState claim = own.claim(request, responder);
        if (claim == null) {
            return;
        }
        ClusterMember newcomer = claim.self();
        if (!own.admits()) {
            Responses.refuse(responder, 503, Map.of(), "this member does not serve as a voter with --members");
        } else if (!requests.tryAcquire()) {
            Responses.refuse(responder, 429, Map.of(), BUSY);
        } else {
            var unused = authorize(newcomer, request, auth)
                    .thenCompose(done -> reach(newcomer, newcomer.peerUrls()))
                    .thenCompose(done -> confirmQuorum())
                    .thenCompose(done -> advance(newcomer, claim.hasData()))
                    .whenComplete((done, failure) -> {
                        requests.release();
                        responder.respond(
                                failure == null ? 200 : 409,
                                Responses.TEXT,
                                (failure == null ? "" : PeerSurvey.text(failure)) + "\n");
                    });
        }
    }

    private CompletableFuture<Void> authorize(ClusterMember newcomer, HttpRequest request, AuthRequests auth) {
        List<String> listed =
                Stream.ofNullable(own.listedUrls().get(newcomer.name())).toList();
        if (newcomer.isAt(listed)) {
            return allOf();
        }
        return reach(newcomer, listed).exceptionallyCompose(unlisted -> requireRoot(request, auth));
    }

    private CompletableFuture<Void> requireRoot(HttpRequest request, AuthRequests auth) {
        String advice = "authentication is enabled, so the --members of "
                + member.options().name()
                + " must list this member's name and URL; restart the running members with the new list";
        return PeerAuthorization.refusal(auth, request)
                .thenCompose(refusal -> refusal.isEmpty() ? allOf() : Refusal.because(advice));
    }

    /** Checks that the process at one of the URLs is the newcomer. */
    private CompletableFuture<Void> reach(ClusterMember newcomer, List<String> urls) {
        String token = member.options().initialClusterToken();
        return survey.states(urls, newcomer.id()).thenCompose(states -> {
            if (states.stream()
                    .anyMatch(state ->
                            state.self().equals(newcomer) && state.token().equals(token))) {
                return allOf();
            }
            String what = states.isEmpty() ? " cannot reach this member at " : " finds another process at ";
            return Refusal.because(member.options().name() + what + String.join(",", urls));
        });
    }

    private CompletableFuture<Void> confirmQuorum() {
        CompletableFuture<Void> confirmed = new CompletableFuture<>();
        pipeline.reads().whenLinearizable(failure -> complete(confirmed, failure));
        return confirmed;
    }

    private CompletableFuture<Void> advance(ClusterMember newcomer, boolean hasData) {
        Membership membership = member.membership();
        ClusterMember known = membership.member(newcomer.id());
        if (known != null) {
            return known.learner() && hasData && known.name().equals(newcomer.name()) ? promote(known) : allOf();
        } else if (hasData || membership.removed(newcomer.id())) {
            return Refusal.because("its ID is no member's");
        } else if (membership.versions().withoutLearners()) {
            return Refusal.because("a cluster of version 3.3 has no learners; raise --compatibility-level");
        }
        List<ClusterMember> members = membership.members();
        boolean hasRoom =
                new ConfChangeRules(membership, member.options().cluster().maxLearners()).takesLearner();
        Step step = new AdmissionPlanner(newcomer.name(), newcomer.peerUrls(), false)
                .plan(members.stream().map(Admissions::planned).toList(), hasRoom);
        if (step instanceof Replace replace) {
            return removeIfLost(recorded(replace.member()), replace.silence(), " has this member's name");
        } else if (step instanceof RemoveLearner removal) {
            return removeIfLost(recorded(removal.member()), removal.silence(), " is joining first");
        } else if (step instanceof Wait wait) {
            String others = wait.members().stream()
                    .map(other -> recorded(other).describe())
                    .collect(Collectors.joining(" or "));
            return Refusal.because(
                    switch (wait.obstacle()) {
                        case PEER_URL_TAKEN ->
                            others + " has this member's peer URL, and is removed when no running voter lists its name";
                        case TOO_MANY_LEARNERS ->
                            "too many learner members in cluster; " + others + " must first be promoted or removed";
                    });
        }
        ClusterMember learner = new ClusterMember(newcomer.id(), newcomer.peerUrls(), true, newcomer.name(), List.of());
        return propose(ConfChangeType.ADD_LEARNER_NODE, learner.id(), MembershipJson.member(learner));
    }

    private static AdmissionPlanner.Member planned(ClusterMember member) {
        boolean joinedByItself = member.learner() && MemberIds.isDrawn(member.id());
        return new AdmissionPlanner.Member(
                member.id(), member.name(), member.peerUrls(), member.learner(), joinedByItself);
    }

    private static ClusterMember recorded(AdmissionPlanner.Member member) {
        return new ClusterMember(member.id(), member.peerUrls(), member.learner(), member.name(), List.of());
    }

    /** A leader without the list may demand root's token. A follower goes by the learner's client URLs, which it publishes once it follows the leader. */
    private CompletableFuture<Void> promote(ClusterMember learner) {
        if (member.loop().leading()) {
            return change(done -> promotions.promote(learner.id(), "", (members, failure) -> done.accept(failure)));
        }
        return learner.clientUrls().isEmpty()
                ? Refusal.because(EtcdError.LEARNER_NOT_READY.text())
                : propose(ConfChangeType.ADD_NODE, learner.id(), MembershipJson.promotion(learner.id()));
    }

    /** Removes a member that has been silent for so long. {@code why} continues a sentence that begins with that member. */
    CompletableFuture<Void> removeIfLost(ClusterMember old, Duration silence, String why) {
        return survey.ask(old.peerUrls(), old.id()).thenCompose(answers -> {
            boolean answering = answers.stream()
                    .anyMatch(answer -> answer.state()
                            .map(state -> state.self().id() == old.id())
                            .orElse(answer.isStarting()));
            // A learner that only makes connections could never be promoted.
            boolean voting = !old.learner()
                    && (pipeline.connections().reachable(old.id())
                            || member.loop().leader() == old.id());
            if (answering || voting) {
                silences.answered(old.id());
                return Refusal.because(old.describe() + why + ", and is running");
            } else if (silences.silent(old.id(), member.clock().nanos()).compareTo(silence) < 0) {
                return Refusal.because(old.describe() + why + ", and is removed when it has been silent for "
                        + silence.toSeconds() + " s");
            }
            List<ClusterMember> rest = member.membership().voters().stream()
                    .filter(voter -> voter.id() != old.id())
                    .toList();
            if (!pipeline.connections().quorumSince(pipeline.connections().now(), rest)) {
                return Refusal.because("too few voting members are connected to remove " + old.describe());
            }
            LOG.warn("removing {}, which does not answer, so that the voters follow --members", old.describe());
            return propose(ConfChangeType.REMOVE_NODE, old.id(), Removal.REPLACED.note());
        });
    }

    private CompletableFuture<Void> propose(ConfChangeType type, long id, String context) {
        return change(done -> pipeline.proposals()
                .propose(
                        proposal -> ConfChange.single(proposal, type, id, context.getBytes(UTF_8)),
                        outcome -> done.accept(outcome.failure())));
    }

    private CompletableFuture<Void> change(Consumer<Consumer<@Nullable MemberException>> start) {
        if (!changing.compareAndSet(false, true)) {
            return Refusal.because(BUSY);
        }
        CompletableFuture<Void> outcome = new CompletableFuture<>();
        start.accept(failure -> {
            changing.set(false);
            complete(outcome, failure);
        });
        return outcome;
    }

    private static void complete(CompletableFuture<Void> step, @Nullable MemberException failure) {
        if (failure == null) {
            step.complete(null);
        } else {
            step.completeExceptionally(new Refusal(failure.text()));
        }
    }
}
