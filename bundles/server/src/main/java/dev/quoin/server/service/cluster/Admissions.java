package dev.quoin.server.service.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.raft.ConfChange;
import dev.quoin.api.raft.ConfChangeType;
import dev.quoin.api.server.AuthRequests;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.server.http.Responses;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.ConfChangeRules;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.MembershipJson;
import dev.quoin.server.membership.PeerState;
import dev.quoin.server.membership.PeerSurvey;
import dev.quoin.server.membership.PeerUrls;
import dev.quoin.server.membership.Removal;
import dev.quoin.server.service.MemberContext;
import dev.quoin.server.service.RequestPipeline;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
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
public final class Admissions {
    /** A member at another URL is taken for lost after this time, which outlasts a restart. */
    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final int REQUESTS_MAX = 64;
    private static final int BODY_BYTES_MAX = 64 << 10;
    private static final int URLS_MAX = 16;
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

    private final Map<Long, Silence> silences = new ConcurrentHashMap<>();

    /** The first and the last time at which a member did not answer. */
    private record Silence(long first, long last) {}

    Admissions(MemberContext member, RequestPipeline pipeline, Promotions promotions, OwnState own) {
        this.member = member;
        this.pipeline = pipeline;
        this.promotions = promotions;
        this.own = own;
        survey = own.survey();
    }

    /** Responds with the obstacle, or with an empty text after a change. */
    public void handle(HttpRequest request, HttpResponder responder, AuthRequests auth) {
        if (Responses.refusedMethod(request, responder, "POST")) {
            return;
        }
        Optional<PeerState> claim =
                request.body().length > BODY_BYTES_MAX ? Optional.empty() : PeerState.parse(request.body());
        ClusterMember newcomer = claim.map(PeerState::self).orElse(null);
        if (newcomer == null
                || newcomer.id() == 0
                || !newcomer.started()
                || newcomer.peerUrls().size() > URLS_MAX
                || !PeerUrls.valid(newcomer.peerUrls(), member.membership().clusterVersion())) {
            Responses.refuse(responder, 400, Map.of(), "the request has no valid member ID, name and peer URLs");
        } else if (!own.admits()) {
            Responses.refuse(responder, 503, Map.of(), "this member does not serve as a voter with --members");
        } else if (!requests.tryAcquire()) {
            Responses.refuse(responder, 429, Map.of(), BUSY);
        } else {
            var unused = authorize(newcomer, request, auth)
                    .thenCompose(unlessRefused(() -> reach(newcomer, newcomer.peerUrls())))
                    .thenCompose(unlessRefused(this::confirmQuorum))
                    .thenCompose(unlessRefused(
                            () -> advance(newcomer, claim.orElseThrow().hasData())))
                    .exceptionally(Throwable::toString)
                    .thenAccept(obstacle -> {
                        requests.release();
                        responder.respond(obstacle.isEmpty() ? 200 : 409, Responses.TEXT, obstacle + "\n");
                    });
        }
    }

    private static Function<String, CompletableFuture<String>> unlessRefused(Supplier<CompletableFuture<String>> next) {
        return obstacle -> obstacle.isEmpty() ? next.get() : completedFuture(obstacle);
    }

    private CompletableFuture<String> authorize(ClusterMember newcomer, HttpRequest request, AuthRequests auth) {
        List<String> listed =
                Stream.ofNullable(own.listedUrls().get(newcomer.name())).toList();
        if (newcomer.isAt(listed)) {
            return completedFuture("");
        }
        return reach(newcomer, listed)
                .thenCompose(
                        obstacle -> obstacle.isEmpty()
                                ? completedFuture("")
                                : PeerAuthorization.refusal(auth, request)
                                        .thenApply(
                                                refusal -> refusal.isEmpty()
                                                        ? ""
                                                        : "authentication is enabled, so the --members of "
                                                                + member.options()
                                                                        .name()
                                                                + " must list this member's name and URL; restart the running members with the new list"));
    }

    /** Checks that the process at one of the URLs is the newcomer. */
    private CompletableFuture<String> reach(ClusterMember newcomer, List<String> urls) {
        return survey.states(urls, newcomer.id())
                .thenApply(states -> states.stream()
                                .anyMatch(state -> state.self().equals(newcomer)
                                        && state.token().equals(member.options().initialClusterToken()))
                        ? ""
                        : member.options().name()
                                + (states.isEmpty() ? " cannot reach this member at " : " finds another process at ")
                                + String.join(",", urls));
    }

    private CompletableFuture<String> confirmQuorum() {
        CompletableFuture<String> confirmed = new CompletableFuture<>();
        pipeline.reads().whenLinearizable(failure -> confirmed.complete(text(failure)));
        return confirmed;
    }

    private CompletableFuture<String> advance(ClusterMember newcomer, boolean hasData) {
        Membership membership = member.membership();
        ClusterMember known = membership.member(newcomer.id());
        if (known != null) {
            return known.learner() && hasData && known.name().equals(newcomer.name())
                    ? promote(known)
                    : completedFuture("");
        } else if (hasData || membership.removed(newcomer.id())) {
            return completedFuture("its ID is no member's");
        }
        for (ClusterMember other : membership.members()) {
            if (other.started() ? other.name().equals(newcomer.name()) : other.isAt(newcomer.peerUrls())) {
                return removeIfLost(other, newcomer, " has this member's name");
            }
        }
        ClusterMember learner = new ClusterMember(newcomer.id(), newcomer.peerUrls(), true, newcomer.name(), List.of());
        String refusal = new ConfChangeRules(
                        membership, member.options().cluster().maxLearners())
                .refusal(ConfChangeType.ADD_LEARNER_NODE, learner.id(), learner, false);
        if (membership.versions().withoutLearners()) {
            return completedFuture("a cluster of version 3.3 has no learners; raise --compatibility-level");
        } else if (refusal.isEmpty()) {
            return propose(ConfChangeType.ADD_LEARNER_NODE, learner.id(), MembershipJson.member(learner));
        }
        return membership.members().stream()
                .filter(other -> other.learner() && MemberIds.isDrawn(other.id()))
                .findFirst()
                .map(other -> removeIfLost(other, newcomer, " is joining first"))
                .orElseGet(() -> completedFuture(refusal + "; see 'etcdctl member list'"));
    }

    /** A leader without the list may demand root's token. A follower goes by the learner's client URLs, which it publishes once it follows the leader. */
    private CompletableFuture<String> promote(ClusterMember learner) {
        if (member.loop().leading()) {
            return change(done -> promotions.promote(learner.id(), "", (members, failure) -> done.accept(failure)));
        }
        return learner.clientUrls().isEmpty()
                ? completedFuture(EtcdError.LEARNER_NOT_READY.text())
                : propose(ConfChangeType.ADD_NODE, learner.id(), MembershipJson.promotion(learner.id()));
    }

    private CompletableFuture<String> removeIfLost(ClusterMember old, ClusterMember newcomer, String role) {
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
                silences.remove(old.id());
                return completedFuture(old.describe() + role + ", and is running");
            } else if (!old.isAt(newcomer.peerUrls()) && !isSilentForLong(old.id())) {
                return completedFuture(old.describe() + role + ", and is removed when it has been silent for 30 s");
            }
            List<ClusterMember> rest = member.membership().voters().stream()
                    .filter(voter -> voter.id() != old.id())
                    .toList();
            if (!pipeline.connections().quorumSince(pipeline.connections().now(), rest)) {
                return completedFuture("too few voting members are connected to remove " + old.describe());
            }
            LOG.warn("removing {}, which does not answer, to make way for {}", old.describe(), newcomer.describe());
            return propose(ConfChangeType.REMOVE_NODE, old.id(), Removal.REPLACED.note());
        });
    }

    /** Only the time counts during which somebody kept asking. */
    private boolean isSilentForLong(long id) {
        long now = member.clock().nanos();
        long gapNanos = survey.timeout().multipliedBy(6).toNanos();
        silences.values().removeIf(silence -> now - silence.last() > gapNanos);
        return now
                        - silences.merge(
                                        id,
                                        new Silence(now, now),
                                        (earlier, added) -> new Silence(earlier.first(), now))
                                .first()
                >= SILENT_NANOS;
    }

    private CompletableFuture<String> propose(ConfChangeType type, long id, String context) {
        return change(done -> pipeline.proposals()
                .propose(
                        proposal -> ConfChange.single(proposal, type, id, context.getBytes(UTF_8)),
                        outcome -> done.accept(outcome.failure())));
    }

    private CompletableFuture<String> change(Consumer<Consumer<@Nullable MemberException>> start) {
        if (!changing.compareAndSet(false, true)) {
            return completedFuture(BUSY);
        }
        CompletableFuture<String> outcome = new CompletableFuture<>();
        start.accept(failure -> {
            changing.set(false);
            outcome.complete(text(failure));
        });
        return outcome;
    }

    private static String text(@Nullable MemberException failure) {
        return failure == null ? "" : failure.text();
    }
}
