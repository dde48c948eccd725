package dev.quoin.server.admission;

import dev.quoin.gocompat.datadir.DataLayout;
import dev.quoin.server.admission.PeerSurvey.Answer;
import dev.quoin.server.admission.View.Fact;
import dev.quoin.server.bootstrap.ListedPlace;
import dev.quoin.server.bootstrap.RemoteCluster;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The part of the {@link Planner} for a member that has {@code --members} and no data.
 *
 * <p>The member has drawn a random ID, so an ID never returns with an empty log. If all listed members report that they have no data, it
 * proposes the cluster of their IDs, and bootstraps it once all propose the same. A proposal only ever changes to newer disks, and no longer
 * changes once its member has decided. So two members cannot bootstrap different clusters, even if a disk is lost meanwhile. A member that
 * has missed the agreement finds its ID among the founders that the others report.
 */
final class SearchRules {
    private SearchRules() {}

    static Step next(View view) {
        PeerState own = view.own();
        Optional<PeerState> namesake =
                view.stateAt(own.listed().get(own.name())).filter(other -> other.id() != own.id());
        if (namesake.isPresent()) {
            return Obstacle.NAME_IN_USE.with(namesake.get().self().describe());
        }
        List<PeerState> running =
                view.states().stream().filter(PeerState::hasData).toList();
        return running.isEmpty() ? bootstrap(view) : join(view, running);
    }

    /** N2 to N4. */
    private static Step bootstrap(View view) {
        PeerState own = view.own();
        List<ClusterMember> founders = new ArrayList<>();
        List<String> silent = new ArrayList<>();
        own.listed().forEach((name, url) -> {
            Answer answer = view.answersAt(List.of(url)).findFirst().orElseThrow();
            // A member need not be able to reach its own URL.
            boolean isOwn = name.equals(own.name()) && answer.kind() == Answer.Kind.SILENT;
            answer.state()
                    .or(() -> isOwn ? Optional.of(own) : Optional.empty())
                    .ifPresentOrElse(
                            state -> founders.add(new ClusterMember(state.id(), List.of(url), false, name, List.of())),
                            () -> silent.add(name + " at " + url + ": " + answer.failure()));
        });
        if (!silent.isEmpty()) {
            return Obstacle.LISTED_MEMBER_SILENT.with(String.join("; ", silent));
        } else if (view.has(Fact.HAS_SET_ASIDE)) {
            return Obstacle.DATA_SET_ASIDE.with(Advice.path(own, DataLayout.SET_ASIDE));
        }
        founders.sort(Comparator.comparing(ClusterMember::id, Long::compareUnsigned));
        long clusterId = MemberIds.listedCluster(founders);
        List<PeerState> dissenting = view.states().stream()
                .filter(other -> other.id() != own.id() && other.clusterId() != clusterId)
                .toList();
        return dissenting.isEmpty()
                ? new Step.Begin(new ListedPlace(
                        own.id(), new RemoteCluster(clusterId, founders, Optional.empty()), true, List.of()))
                : new Step.Propose(
                        clusterId,
                        "a new cluster lacks the consent of " + Advice.names(dissenting)
                                + "; check that all members have the same --members, and can reach each other");
    }

    /** N5 to N11. */
    private static Step join(View view, List<PeerState> running) {
        long id = view.own().id();
        PeerState best = Collections.max(
                running,
                Comparator.comparing((PeerState other) -> hasFounder(other, id))
                        .thenComparing(other -> other.member(id).isPresent())
                        .thenComparing(other -> hasMajority(view, other, running) && other.admits())
                        .thenComparing(PeerState::admits)
                        .thenComparing(PeerState::leads));
        // A force has chosen its history, unless those that it left behind have gone on.
        boolean isChosen = running.stream()
                .filter(other -> Histories.haveParted(best, other))
                .allMatch(other -> other.leader() == 0 && best.hasLeftBehind(other));
        Optional<Version> version = Version.parse(best.clusterVersion());
        if (!isChosen && !hasMajority(view, best, running)) {
            return Obstacle.TWO_HISTORIES.with(Advice.sides(running));
        } else if (running.stream().anyMatch(other -> other.hasSeenRunning(id))) {
            return new Step.DrawId();
        } else if (version.isPresent()
                && Version.parse(view.own().clusterVersion()).orElseThrow().below(version.get())) {
            return new Step.Refuse(
                    "cannot join a cluster of version " + version.get() + "; raise or remove --compatibility-level");
        } else if (hasFounder(best, id) || best.member(id).isPresent()) {
            boolean founds = hasFounder(best, id);
            RemoteCluster cluster =
                    new RemoteCluster(best.clusterId(), founds ? best.founders() : best.members(), version);
            return new Step.Begin(
                    new ListedPlace(id, cluster, founds, best.details().forks()));
        } else if (running.stream().allMatch(other -> other.leader() == 0)) {
            return Advice.lostQuorum("this member has no data", running);
        } else if (!namesQuorumOf(view, best)) {
            return Obstacle.NO_QUORUM_LISTED.with(best.name(), Advice.describe(best.voters(), ", "));
        }
        return VoteRules.askToJoin(
                view, other -> other.hasData() && !Histories.haveParted(best, other), "it has asked to be added");
    }

    private static boolean hasFounder(PeerState other, long id) {
        return other.founders().stream().anyMatch(founder -> founder.id() == id);
    }

    private static boolean hasMajority(View view, PeerState one, List<PeerState> running) {
        return 2
                        * running.stream()
                                .filter(other -> !Histories.haveParted(one, other))
                                .count()
                > view.own().listed().size();
    }

    /** A voter is named if the list has its URL, or another one that leads to it. */
    private static boolean namesQuorumOf(View view, PeerState cluster) {
        long named = cluster.voters().stream()
                .filter(voter -> !Collections.disjoint(
                                voter.peerUrls(), view.own().listed().values())
                        || view.states().stream().anyMatch(other -> other.runs(cluster.clusterId(), voter.id())))
                .count();
        return 2 * named > cluster.voters().size();
    }
}
