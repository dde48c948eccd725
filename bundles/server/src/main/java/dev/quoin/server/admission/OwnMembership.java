package dev.quoin.server.admission;

import dev.quoin.api.peer.PeerTransport;
import dev.quoin.server.concurrent.MemberExecutors;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Removal;
import dev.quoin.server.membership.WaitLog;
import dev.quoin.server.service.MemberContext;
import dev.quoin.server.service.RequestPipeline;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member with {@code --members} or {@code --join} a voter at its current address. While all voters and all listed members are
 * connected, this sends nothing. Otherwise it asks the listed members every second, because all that its own log names may have moved or
 * been replaced, and because they may have another history.
 */
final class OwnMembership {
    private static final Logger LOG = LoggerFactory.getLogger(OwnMembership.class);
    static final long ROUND_MILLIS = 1_000;

    private final MemberContext member;
    private final MemberExecutors.Timer timer;
    private final OwnState own;
    private final Departures departures;
    private final OwnHistory history;
    private final StartCheck startCheck;
    private final OwnAddress address;
    private final SelfPromotion promotion;
    private final WaitLog log;
    private final boolean active;

    private CompletableFuture<?> round = CompletableFuture.allOf();

    /** What the listed members have said about a cluster without a leader, or the empty string. */
    private volatile String diagnosis = "";

    OwnMembership(
            MemberContext member,
            RequestPipeline pipeline,
            OwnState own,
            Departures departures,
            OwnHistory history,
            ReachCheck reach,
            StartCheck startCheck) {
        this.startCheck = startCheck;
        this.history = history;
        this.member = member;
        this.own = own;
        this.departures = departures;
        timer = pipeline.timer();
        address = new OwnAddress(member, pipeline.proposals(), own, departures, reach);
        promotion = new SelfPromotion(
                member.options().isListed()
                        ? (id, urls) -> askListedToPromote()
                        : member.dependencies().discovery()::promote);
        log = new WaitLog(member.clock(), problem -> LOG.warn("this member is not ready: {}", problem));
        active = own.joinsByItself();
    }

    void start() {
        if (active) {
            timer.every(ROUND_MILLIS, this::check);
            timer.now(this::promote);
        }
    }

    void stop() {
        promotion.cancel();
    }

    /** Returns whether the member looks after its own membership. */
    boolean isActive() {
        return active;
    }

    /** Returns why the cluster cannot count on this member's vote, or the empty string. Any thread. */
    String problem() {
        ClusterMember recorded = member.membership().member(member.id());
        Standing standing = history.standing();
        if (!standing.serves()) {
            return standing.reason();
        } else if (member.loop().leader() == 0 && !diagnosis.isEmpty()) {
            return diagnosis;
        } else if (recorded == null || !own.isCaughtUp()) {
            return "it has not caught up with a leader";
        } else if (!history.hasDecided()) {
            return "it is asking the listed members that its cluster lacks";
        }
        String misplaced = address.problem(recorded);
        return misplaced.isEmpty() && recorded.learner() ? "it is a learner, and waits for its promotion" : misplaced;
    }

    /** Returns whether the member votes, and needs no further call to have joined. Any thread. */
    boolean hasJoined() {
        return problem().isEmpty() && !promotion.isAsking();
    }

    /** The quorum may then depend on a member that has moved and needs a snapshot, and so cannot get its address committed first. */
    private boolean lacksListedPeer() {
        return member.options().isListed()
                && (!own.connectedNames().containsAll(own.listedUrls().keySet())
                        || member.membership().voters().stream()
                                .anyMatch(voter -> voter.id() != member.id()
                                        && member.transport().activeSince(voter.id()) == 0));
    }

    /** Spares a member that waits for the listed members' answers the time until the next round. */
    void askSoon() {
        timer.now(this::check);
    }

    private void check() {
        String problem = problem();
        log.waitingFor(problem);
        if (member.options().isListed()) {
            departures.lookForForceRequest();
        }
        if (problem.isEmpty()
                && member.loop().leader() != 0
                && history.standing().equals(Standing.TOGETHER)
                && !lacksListedPeer()) {
            diagnosis = "";
        } else if (round.isDone()) {
            boolean connected = member.membership().members().stream()
                    .anyMatch(other -> member.transport().activeSince(other.id()) != 0);
            round = own.askListed().thenCompose(listed -> {
                if (startCheck.failsNow(listed, connected)) {
                    departures.reopen();
                    return CompletableFuture.allOf();
                }
                return reconnect(listed);
            });
        }
    }

    private CompletableFuture<Void> reconnect(List<PeerState> listed) {
        if (member.options().isListed()) {
            history.review(listed);
        }
        diagnosis = diagnose(listed);
        List<PeerState> peers = listed.stream()
                .filter(state -> own.isPeer(state)
                        && !member.membership().removed(state.self().id()))
                .toList();
        for (PeerState peer : peers) {
            if (peer.removal() != Removal.NONE) {
                departures.learnedOfRemoval();
            } else if (listed.stream()
                    .noneMatch(other -> other.self().id() == peer.self().id() && other.contradicts(peer))) {
                dial(peer.self());
            }
        }
        // A member that needs a snapshot catches up only after the leader has its address.
        List<ClusterMember> local = member.membership().member(member.id()) == null
                ? departures.joining()
                : member.membership().members();
        return address.update(
                peers.stream()
                        .filter(PeerState::leads)
                        .findFirst()
                        .map(PeerState::members)
                        .orElse(local),
                peers);
    }

    /** The recorded URLs stay, because a member that returns to them changes nothing in the log. */
    private void dial(ClusterMember reported) {
        ClusterMember known = member.membership().member(reported.id());
        List<String> recorded = known == null ? List.of() : known.peerUrls();
        if (!reported.isAt(recorded) || member.transport().activeSince(reported.id()) == 0) {
            member.transport()
                    .putPeer(
                            reported.id(),
                            Stream.concat(reported.peerUrls().stream(), recorded.stream())
                                    .distinct()
                                    .toList());
        }
    }

    private String diagnose(List<PeerState> listed) {
        List<PeerState> empty =
                listed.stream().filter(state -> !state.hasData()).toList();
        List<PeerState> survivors = Stream.concat(listed.stream().filter(own::isPeer), Stream.of(own.get(member.id())))
                .toList();
        return empty.isEmpty()
                ? ""
                : "the cluster has no leader, and there is no data on " + PeerState.names(empty) + ". "
                        + ClusterSearch.lostQuorumAdvice(survivors);
    }

    private void promote() {
        timer.after(own.votes() ? ROUND_MILLIS : SelfPromotion.STEP_MILLIS, this::promote);
        long leader = member.loop().leader();
        // A follower of etcd 3.4 with authentication lets a promotion time out, so the leader is asked first.
        List<ClusterMember> members = member.membership().members().stream()
                .sorted(Comparator.comparing(each -> each.id() != leader))
                .toList();
        PeerTransport peers = member.transport();
        if (own.isCaughtUp()
                && !member.membership().removed(member.id())
                && !promotion.step(member.id(), members, id -> peers.activeSince(id) != 0 && peers.isReachedBy(id))) {
            departures.votes();
        }
    }

    private CompletableFuture<Void> askListedToPromote() {
        List<String> urls = member.membership().voters().stream()
                .filter(voter -> member.transport().activeSince(voter.id()) != 0)
                .flatMap(voter -> voter.peerUrls().stream())
                .toList();
        return own.survey()
                .ask(urls, member.id())
                .thenCompose(answers -> own.survey().askToJoin(answers, own.get(member.id())))
                .thenCompose(obstacle -> obstacle.isEmpty()
                        ? CompletableFuture.allOf()
                        : CompletableFuture.failedFuture(new IOException(obstacle)));
    }
}
