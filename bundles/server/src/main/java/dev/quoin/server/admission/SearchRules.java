package dev.quoin.server.admission;

import dev.quoin.common.datadir.DataLayout;
import dev.quoin.server.admission.PeerSurvey.Answer;
import dev.quoin.server.admission.PeerSurvey.Kind;
import dev.quoin.server.admission.View.Fact;
import dev.quoin.server.bootstrap.ListedPlace;
import dev.quoin.server.bootstrap.RemoteCluster;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * The part of the {@link Planner} for a member that has {@code --members} and no data.
 *
 * <p>The member has drawn a random ID, so an ID never returns with an empty log. If all listed members report that they have no data, it
 * proposes the cluster of their IDs, and bootstraps it once all propose the same. A proposal only ever changes to newer disks, and no longer
 * changes once its member has decided. So two members cannot bootstrap different clusters, even if a disk is lost meanwhile. A member that
 * has missed the agreement finds its ID among the founders that the others report.
 *
 * <p>Members that have lost all their disks look like new ones. So a member with {@code --initial-cluster-state=existing} proposes nothing
 * unless an operator has let one of the members bootstrap.
 */
final class SearchRules {
    private SearchRules() {}

    static Step next(View view) {
        PeerState own = view.own();
        List<PeerState> namesakes = view.states(other -> other.name().equals(own.name()));
        List<PeerState> running = view.states(PeerState::hasData);
        if (!namesakes.isEmpty()) {
            return Obstacle.NAME_IN_USE.with(namesakes.get(0).self().describe());
        }
        return running.isEmpty() ? bootstrap(view) : join(view, running);
    }

    /** N2 to N4. */
    private static Step bootstrap(View view) {
        PeerState own = view.own();
        List<ClusterMember> founders = new ArrayList<>();
        List<String> silent = new ArrayList<>();
        Iterator<String> names = own.listed().keySet().iterator();
        for (Answer answer : view.answers()) {
            String name = names.next();
            // A member need not be able to reach its own URL.
            PeerState state = name.equals(own.name()) && answer.kind() == Kind.SILENT ? own : answer.state();
            if (state == null) {
                silent.add(name + " at " + answer.url() + ": " + answer.failure());
            } else {
                founders.add(new ClusterMember(state.id(), List.of(answer.url()), false, name, List.of()));
            }
        }
        // A list alone is no evidence, since it may be mistaken. A force has removed the former self, but not the list.
        List<PeerState> callers = view.callers().stream()
                .filter(caller -> caller.hasVoterAt(own.self().peerUrls()) || caller.wasForced())
                .toList();
        boolean mayBootstrap = !view.has(Fact.EXPECTS_CLUSTER)
                || own.details().mayBootstrap()
                || !view.states(other -> other.details().mayBootstrap()).isEmpty();
        if (!silent.isEmpty()) {
            return Obstacle.LISTED_MEMBER_SILENT.with(String.join("; ", silent));
        } else if (!callers.isEmpty()) {
            return Advice.called(callers);
        } else if (view.has(Fact.HAS_SET_ASIDE)) {
            return Obstacle.DATA_SET_ASIDE.with(
                    Advice.path(own, DataLayout.SET_ASIDE), Advice.path(own, ObsoleteData.GIVEN_UP) + "*");
        } else if (!mayBootstrap) {
            return Obstacle.NO_BOOTSTRAP.with(Advice.directory(own), own.name());
        }
        founders.sort(Comparator.comparing(ClusterMember::id, Long::compareUnsigned));
        long clusterId = MemberIds.listedCluster(founders);
        List<PeerState> dissenting = view.states(other -> other.clusterId() != clusterId);
        RemoteCluster cluster = new RemoteCluster(clusterId, founders, Optional.empty());
        return dissenting.isEmpty()
                ? new Step.Begin(new ListedPlace(own.id(), cluster, true, List.of()))
                : new Step.Propose(
                        clusterId,
                        Obstacle.NO_CONSENT.with(Advice.names(dissenting)).problem());
    }

    /** N5 to N11. */
    private static Step join(View view, List<PeerState> running) {
        long id = view.own().id();
        PeerState best = Collections.max(
                running,
                Comparator.comparing((PeerState other) -> hasFounder(other, id))
                        .thenComparing(other -> other.member(id) != null)
                        .thenComparing(other -> hasMajority(view, other) && other.admits())
                        .thenComparing(PeerState::admits)
                        .thenComparing(PeerState::leads));
        List<PeerState> cluster = historyOf(view, best);
        // A force has chosen its history, unless those that it left behind have gone on.
        boolean isChosen = running.stream()
                .allMatch(other -> cluster.contains(other) || (other.leader() == 0 && best.hasLeftBehind(other)));
        Optional<Version> version = Version.parse(best.clusterVersion());
        Version highest = Version.parse(view.own().clusterVersion()).orElseThrow();
        boolean founds = hasFounder(best, id);
        if (!isChosen && !hasMajority(view, best)) {
            return Obstacle.TWO_HISTORIES.with(Advice.sides(running));
        } else if (running.stream().anyMatch(other -> other.hasSeenRunning(id))) {
            return new Step.DrawId();
        } else if (version.isPresent() && highest.below(version.get())) {
            return new Step.Refuse(
                    "cannot join a cluster of version " + version.get() + "; raise or remove --compatibility-level");
        } else if (founds || best.member(id) != null) {
            RemoteCluster found =
                    new RemoteCluster(best.clusterId(), founds ? best.founders() : best.members(), version);
            return new Step.Begin(
                    new ListedPlace(id, found, founds, best.details().forks()));
        } else if (running.stream().allMatch(other -> other.leader() == 0)) {
            return view.mayElect(Advice.newest(running))
                    ? Obstacle.ELECTION.with(Advice.names(running))
                    : Advice.lostQuorum(running, "this member has no data");
        } else if (2
                        * best.voters().stream()
                                .filter(voter -> names(view, voter))
                                .count()
                <= best.voters().size()) {
            return Obstacle.NO_QUORUM_LISTED.with(best.name(), Advice.describe(best.voters()));
        }
        return VoteRules.askToJoin(view, cluster, "it has asked to be added");
    }

    private static boolean hasFounder(PeerState other, long id) {
        return other.founders().stream().anyMatch(founder -> founder.id() == id);
    }

    private static List<PeerState> historyOf(View view, PeerState one) {
        return view.states(other -> other.equals(one) || (other.hasData() && !Histories.haveParted(one, other)));
    }

    private static boolean hasMajority(View view, PeerState one) {
        return 2 * historyOf(view, one).size() > view.own().listed().size();
    }

    /** A voter is named if the list has its URL, or another one that leads to it. */
    private static boolean names(View view, ClusterMember voter) {
        return !Collections.disjoint(voter.peerUrls(), view.own().listed().values())
                || !view.states(other -> other.id() == voter.id()).isEmpty();
    }
}
