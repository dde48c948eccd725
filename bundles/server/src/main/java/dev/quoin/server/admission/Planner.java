package dev.quoin.server.admission;

import dev.quoin.gocompat.datadir.DataLayout;
import dev.quoin.server.admission.Histories.Relation;
import dev.quoin.server.admission.PeerSurvey.Answer;
import dev.quoin.server.admission.View.Fact;
import dev.quoin.server.admission.View.Mode;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Removal;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides a member's next step, without any I/O. The labels in the comments are those of the table in the package's description. */
final class Planner {
    private Planner() {}

    static Step next(View view) {
        return switch (view.occasion()) {
            case NO_DATA -> SearchRules.next(view);
            case START -> afterRestore(view).or(() -> copyAtStart(view)).orElse(Step.SERVE);
            case ROUND ->
                afterRestore(view)
                        .or(() -> runningCopy(view))
                        .or(() -> forceRequest(view))
                        .or(() -> removal(view))
                        .or(() -> otherHistory(view))
                        .orElseGet(() -> withinHistory(view));
            case JOIN_REQUEST -> VoteRules.admit(view, Objects.requireNonNull(view.newcomer()));
            case REMOVED -> afterRemoval(view);
            case OUTDATED_LOG -> outdatedLog(view);
            case OTHER_LEADER -> otherLeader(view);
        };
    }

    /** D1, D2. A restore with the same flags gives the same IDs, and Raft would append the cluster's log to the restored data. */
    private static Optional<Step> afterRestore(View view) {
        PeerState own = view.own();
        for (PeerState other : view.has(Fact.JUST_RESTORED) ? view.states() : List.<PeerState>of()) {
            if (!other.hasData() || other.clusterId() != own.clusterId() || view.relation(other) == Relation.COPY) {
                continue;
            } else if (other.hasSeenRunning(own.id()) && own.forkFrom(other).isEmpty()) {
                return Optional.of(new Step.SetAside(
                        "the cluster of " + other.name() + " began with the snapshot that was restored here"));
            } else if (other.hasSeenRunning(own.id()) || Histories.haveParted(own, other)) {
                return Optional.of(new Step.Refuse(Advice.secondRestore(own, other)));
            }
        }
        return Optional.empty();
    }

    /** D3. A copy that is not ahead stays obsolete, since it lacks what the other process acknowledges from now on. */
    private static Optional<Step> copyAtStart(View view) {
        return view.states(Relation.COPY).stream()
                .filter(other -> view.mode() == Mode.JOIN
                        || !other.details().isReported()
                        || !view.own().details().logIsAfter(other.details()))
                .findFirst()
                .map(other -> new Step.SetAside(Advice.copyOf(other)));
    }

    /** D3. Two listed members see each other, and compare their logs. The original does not see a copy that has moved. */
    private static Optional<Step> runningCopy(View view) {
        PeerState own = view.own();
        for (PeerState other : view.states(Relation.COPY)) {
            boolean isSeen = view.mode() == Mode.LIST && !own.name().equals(other.name());
            if (!isSeen && own.leader() != 0 && Addresses.hasMoved(view)) {
                return Optional.of(new Step.SetAside(Advice.copyOf(other)));
            } else if (other.details().logIsAfter(own.details())
                    || (!own.details().logIsAfter(other.details()) && own.name().compareTo(other.name()) > 0)) {
                return Optional.of(new Step.Refuse(Advice.copyOf(other)));
            }
        }
        return Optional.empty();
    }

    /** D4. */
    private static Optional<Step> forceRequest(View view) {
        PeerState own = view.own();
        if (!view.has(Fact.FORCE_REQUESTED)) {
            return Optional.empty();
        }
        boolean anotherLeads = view.states().stream()
                .anyMatch(
                        other -> other.leads() && other.clusterId() == own.clusterId() && !own.isSameProcessAs(other));
        if (anotherLeads || !view.has(Fact.NO_QUORUM)) {
            return Optional.of(new Step.DropForce("the cluster has a leader"));
        }
        return Optional.of(
                own.members().isEmpty() ? new Step.DropForce("this member has no data yet") : new Step.Force());
    }

    /** D5. A member that release 1.3.0 has forced reports the others as removed too, so their own quorum overrules a report. */
    private static Optional<Step> removal(View view) {
        return isReportedRemoved(view) && (view.own().leader() == 0 || view.has(Fact.NO_QUORUM))
                ? Optional.of(new Step.Stop("it was removed from its cluster"))
                : Optional.empty();
    }

    /** etcd has no state to show, so its refusal is taken at its word. */
    static boolean isReportedRemoved(View view) {
        return removals(view).findAny().isPresent()
                || view.own().member(view.memory().refusedBy()).stream()
                        .flatMap(sender -> view.answersAt(sender.peerUrls()))
                        .anyMatch(answer -> answer.kind() == Answer.Kind.NO_STATE);
    }

    private static Stream<Removal> removals(View view) {
        return view.states(Relation.SAME).stream().map(PeerState::removal).filter(removal -> removal != Removal.NONE);
    }

    /** D6, D7. */
    private static Optional<Step> otherHistory(View view) {
        PeerState own = view.own();
        for (PeerState winner : view.states(Relation.SUPERSEDED)) {
            if (Histories.mayGiveWay(own, winner)) {
                String reason = "the cluster of " + winner.name() + " has all of this member's writes";
                return Optional.of(
                        view.has(Fact.QUIET)
                                ? new Step.SetAside(reason)
                                : new Step.StandApart(reason, Optional.empty()));
            }
        }
        List<PeerState> others = view.otherHistories();
        if ((others.isEmpty() && view.memory().otherLeader().isEmpty())
                || view.mode() != Mode.LIST
                || hasMajority(view)) {
            return Optional.empty();
        }
        // A forced member grows beside the leaderless members that it has left behind.
        boolean isChosen =
                !others.isEmpty() && others.stream().allMatch(other -> other.leader() == 0 && own.hasLeftBehind(other));
        return Optional.of(new Step.StandApart(
                Advice.apart(view, others), isChosen ? Optional.of(withinHistory(view)) : Optional.empty()));
    }

    /** Returns whether a majority of the list has this member's history: it hears that many, or every quorum of its leader has. */
    private static boolean hasMajority(View view) {
        PeerState own = view.own();
        List<String> apart = view.otherHistories().stream().map(PeerState::name).toList();
        Stream<String> connected =
                own.voters().stream().filter(view::isConnected).map(ClusterMember::name);
        Stream<String> answering = view.states(Relation.SAME).stream()
                .filter(other -> own.member(other.id()).isPresent())
                .map(PeerState::name);
        long heard = Stream.concat(
                        Stream.of(own.name()),
                        Stream.concat(connected, answering).filter(name -> !apart.contains(name)))
                .distinct()
                .filter(own.listed()::containsKey)
                .count();
        long unlisted = own.voters().stream()
                .filter(voter -> !own.listed().containsKey(voter.name()))
                .count();
        long inQuorum =
                own.leader() == 0 || !own.isCaughtUp() ? 0 : own.voters().size() / 2 + 1 - unlisted;
        return 2 * Math.max(heard, inQuorum) > own.listed().size();
    }

    /** D8 to D16. */
    private static Step withinHistory(View view) {
        PeerState own = view.own();
        if (own.isCaughtUp()
                && !view.has(Fact.ASKED)
                && 2 * own.voters().size() <= own.listed().size()) {
            return Obstacle.NOT_ASKED.with();
        }
        return lostQuorum(view)
                .or(() -> Addresses.update(view))
                .or(() -> notInTouch(view))
                .orElseGet(() -> {
                    if (own.self().learner()) {
                        return VoteRules.askForVote(view);
                    }
                    return own.leads() && own.admits() ? VoteRules.removal(view).orElse(Step.SERVE) : Step.SERVE;
                });
    }

    /** D9. A voter may be gone for good if an empty member has its place, or if it is silent and not listed. */
    private static Optional<Step> lostQuorum(View view) {
        PeerState own = view.own();
        if (own.leader() != 0 || view.mode() != Mode.LIST) {
            return Optional.empty();
        }
        List<String> losses = Stream.concat(
                        view.states().stream()
                                .filter(other -> !other.hasData())
                                .map(empty -> "there is no data on " + empty.name()),
                        own.voters().stream()
                                .filter(voter -> !view.hears(voter) && !VoteRules.keeps(view, own.listed(), voter))
                                .map(voter -> voter.describe() + " is silent and not listed"))
                .toList();
        List<PeerState> survivors = Stream.concat(Stream.of(own), view.states(Relation.SAME).stream())
                .toList();
        return losses.isEmpty()
                ? Optional.empty()
                : Optional.of(Advice.lostQuorum(String.join(", and ", losses), survivors));
    }

    /** D11. */
    private static Optional<Step> notInTouch(View view) {
        PeerState own = view.own();
        ClusterMember entry = own.member(own.id()).orElse(null);
        if (entry == null || !own.isCaughtUp()) {
            return Optional.of(Obstacle.NOT_CAUGHT_UP.with());
        }
        boolean isNeeded = view.mode() == Mode.LIST && own.voters().size() > 1;
        return isNeeded && view.links().reachedBy().isEmpty()
                ? Optional.of(Obstacle.NOT_REACHED.with(String.join(",", entry.peerUrls())))
                : Optional.empty();
    }

    /** R1 to R3. */
    private static Step afterRemoval(View view) {
        PeerState own = view.own();
        boolean replaces = view.mode() != Mode.FLAGS && view.has(Fact.REPLACES);
        List<Removal> causes = Stream.concat(Stream.of(view.links().removals().apply(own.id())), removals(view))
                .toList();
        if (replaces && view.has(Fact.LEAVING)) {
            return new Step.SetAside(DataLayout.LEFT);
        } else if (replaces
                && view.mode() == Mode.JOIN
                && !view.memory().joining().isEmpty()
                && !own.isCaughtUp()) {
            // A cluster of etcd cannot tell who removed a learner. Other joining members remove only one that is down.
            return new Step.SetAside("the member was removed while it was down, before it had finished joining");
        } else if (causes.contains(Removal.REPLACED)) {
            return own.listed().containsKey(own.name())
                    ? new Step.SetAside("the cluster has removed this member while it was silent")
                    : new Step.Stop(Advice.removedByList(view));
        } else if (causes.contains(Removal.REQUESTED)) {
            return new Step.Stop("a client has asked for the removal, or another member was forced to continue alone");
        }
        return view.mode() == Mode.LIST && !view.has(Fact.LAST_ATTEMPT)
                ? Obstacle.UNKNOWN_REMOVAL.with()
                : new Step.Stop("no other member has told the cause");
    }

    /** R4. */
    private static Step outdatedLog(View view) {
        String reason = "the data directory is older than what this member has acknowledged to the leader";
        boolean rejoins = view.mode() == Mode.LIST || (view.mode() == Mode.JOIN && view.has(Fact.REPLACES));
        return rejoins ? new Step.SetAside(reason) : new Step.Stop(reason);
    }

    /** R5. Among several voters it is unknown who is right. A member with a list is judged by D7. */
    private static Step otherLeader(View view) {
        PeerState own = view.own();
        return view.mode() != Mode.LIST && own.leads() && own.voters().size() == 1
                ? new Step.SetAside(view.memory().otherLeader() + ". This member is " + Advice.side(own))
                : Step.SERVE;
    }
}
