package dev.quoin.server.admission;

import dev.quoin.common.datadir.DataLayout;
import dev.quoin.server.admission.Histories.Relation;
import dev.quoin.server.admission.PeerSurvey.Kind;
import dev.quoin.server.admission.View.Fact;
import dev.quoin.server.admission.View.Mode;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Removal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides a member's next step, without any I/O. The labels in the comments are those of the table in the package's description. */
final class Planner {
    private Planner() {}

    static Step next(View view) {
        PeerState newcomer = view.newcomer();
        if (!view.own().hasData()) {
            return SearchRules.next(view);
        } else if (newcomer != null) {
            return VoteRules.admit(view, newcomer);
        }
        return afterRestore(view)
                .or(() -> departure(view))
                .or(() -> secondProcess(view))
                .or(() -> forceRequest(view))
                .or(() -> formerCluster(view))
                .or(() -> otherHistory(view))
                .orElseGet(() -> withinHistory(view));
    }

    /** D1, D2. A restore with the same flags gives the same IDs, and Raft would append the cluster's log to the restored data. */
    private static Optional<Step> afterRestore(View view) {
        PeerState own = view.own();
        for (PeerState other : view.states(each -> each.hasData() && each.clusterId() == own.clusterId())) {
            if (!view.has(Fact.JUST_RESTORED) || view.relation(other) == Relation.COPY) {
                continue;
            }
            if (other.hasSeenRunning(own.id()) && own.forkFrom(other) == null) {
                return setAside("the cluster of " + other.name() + " began with the snapshot that was restored here");
            } else if (other.hasSeenRunning(own.id()) || Histories.haveParted(own, other)) {
                return Optional.of(new Step.Refuse(Advice.secondRestore(own, other)));
            }
        }
        return Optional.empty();
    }

    /** D3 to D7. */
    private static Optional<Step> departure(View view) {
        PeerState own = view.own();
        boolean replaces = view.mode() != Mode.FLAGS && view.has(Fact.HAS_JOIN_REPLACE);
        if (view.has(Fact.LOG_OUTDATED) && (replaces || view.mode() == Mode.LIST)) {
            return setAside("the data directory is older than what this member has acknowledged to the leader");
        } else if ((view.has(Fact.OTHER_LEADER) || (view.has(Fact.OTHER_MEMBER) && own.isUnwritten()))
                && view.mode() != Mode.LIST
                && own.leads()
                && own.voters().size() == 1) {
            return setAside("This member is " + Advice.side(own));
        } else if (!isRemoved(view)) {
            return Optional.empty();
        } else if (replaces && view.has(Fact.LEAVING)) {
            return setAside(DataLayout.LEFT);
        } else if (replaces && view.mode() == Mode.JOIN && view.has(Fact.JOINING) && !own.isCaughtUp()) {
            // A cluster of etcd cannot tell who removed a learner. Other joining members remove only one that is down.
            return setAside("the member was removed while it was down, before it had finished joining");
        } else if (removal(view) == Removal.REPLACED && own.listedUrl() != null) {
            return setAside("the cluster has removed this member while it was silent");
        }
        return Optional.of(new Step.Stop(Advice.removal(view.mode(), removal(view))));
    }

    private static Optional<Step> setAside(String reason) {
        return Optional.of(new Step.SetAside(reason));
    }

    /** The stored state of a member that an older release has forced lists the others as removed too, so their own quorum overrules a report. */
    private static boolean isRemoved(View view) {
        boolean isAlone = view.has(Fact.NO_QUORUM) || (view.own().leader() == 0 && !view.has(Fact.BEFORE_RAFT));
        return view.has(Fact.REMOVED) || (isAlone && isReportedRemoved(view));
    }

    /** etcd has no state to show, so its refusal is taken at its word. */
    static boolean isReportedRemoved(View view) {
        boolean hasEtcd =
                !view.members(other -> view.answers(other, Kind.NO_STATE)).isEmpty();
        return removal(view) != Removal.NONE || (view.has(Fact.REFUSED) && hasEtcd);
    }

    private static Removal removal(View view) {
        return view.states(Relation.SAME).stream()
                .map(PeerState::removal)
                .reduce(view.own().removal(), (known, reported) -> known == Removal.NONE ? reported : known);
    }

    /**
     * D8. Two listed members see each other, and the one that is not ahead is the second. The original does not see a copy that has moved, so
     * that is always the second. It stays obsolete, since it lacks what the other process acknowledges from now on.
     */
    private static Optional<Step> secondProcess(View view) {
        PeerState own = view.own();
        boolean starts = view.has(Fact.BEFORE_RAFT);
        for (PeerState other : view.states(Relation.COPY)) {
            boolean isSeen = view.mode() == Mode.LIST && !own.name().equals(other.name());
            boolean losesTie = !own.logIsAfter(other) && (starts || own.name().compareTo(other.name()) > 0);
            if (!isSeen || other.logIsAfter(own) || losesTie) {
                String reason = "the data directory is a copy of that of "
                        + other.self().describe() + ", which is running";
                return starts ? setAside(reason) : Optional.of(new Step.Refuse(reason));
            }
        }
        return Optional.empty();
    }

    /** D9. */
    private static Optional<Step> forceRequest(View view) {
        if (!view.has(Fact.FORCE_REQUESTED)) {
            return Optional.empty();
        }
        List<PeerState> leaders = view.states(
                other -> other.leads() && other.clusterId() == view.own().clusterId());
        if (!leaders.isEmpty() || !view.has(Fact.NO_QUORUM)) {
            return Optional.of(new Step.DropForce("the cluster has a leader"));
        }
        return Optional.of(
                view.has(Fact.NOTHING_APPLIED) ? new Step.DropForce("this member has no data yet") : new Step.Force());
    }

    /** D10. The member has lost its disk, and has founded a cluster before the followers of its former self called. */
    private static Optional<Step> formerCluster(View view) {
        PeerState own = view.own();
        List<PeerState> followers = view.callers().stream()
                .filter(caller -> caller.clusterId() != own.clusterId()
                        && caller.hasVoterAt(own.self().peerUrls()))
                .toList();
        if (followers.isEmpty()
                || !own.isUnwritten()
                || !own.leads()
                || own.voters().size() > 1) {
            return Optional.empty();
        }
        String reason = Advice.called(followers).problem();
        return view.has(Fact.QUIET) && own.details().appliedAll()
                ? setAside(reason)
                : Optional.of(new Step.StandApart(reason, null));
    }

    /** D10, D11. */
    private static Optional<Step> otherHistory(View view) {
        PeerState own = view.own();
        for (PeerState winner : view.states(Relation.SUPERSEDED)) {
            if (Histories.mayGiveWay(own, winner)) {
                String reason = "the cluster of " + winner.name() + " has all of this member's writes";
                return view.has(Fact.QUIET) ? setAside(reason) : Optional.of(new Step.StandApart(reason, null));
            }
        }
        List<PeerState> others = view.otherHistories();
        if (view.mode() != Mode.LIST
                || (others.isEmpty() && !view.has(Fact.OTHER_LEADER))
                || hasMajority(view, others)) {
            return Optional.empty();
        }
        // A forced member grows beside the leaderless members that it has left behind.
        boolean grows =
                !others.isEmpty() && others.stream().allMatch(other -> other.leader() == 0 && own.hasLeftBehind(other));
        return Optional.of(new Step.StandApart(Advice.apart(view, others), grows ? withinHistory(view) : null));
    }

    /** Returns whether a majority of the list has this member's history: it hears that many, or every quorum of its leader has. */
    private static boolean hasMajority(View view, List<PeerState> others) {
        PeerState own = view.own();
        List<String> apart = others.stream().map(PeerState::name).toList();
        long heard = view.members(view::hears).stream()
                .map(member -> view.stateOf(member).map(PeerState::name).orElse(member.name()))
                .filter(name -> own.listed().containsKey(name) && !apart.contains(name))
                .distinct()
                .count();
        int unlisted =
                view.voters(voter -> !own.listed().containsKey(voter.name())).size();
        int inQuorum = own.leader() != 0 && own.isCaughtUp() ? own.voters().size() / 2 + 1 - unlisted : 0;
        return 2 * Math.max(heard, inQuorum) > own.listed().size();
    }

    /** D12 to D20. */
    private static Step withinHistory(View view) {
        PeerState own = view.own();
        ClusterMember entry = own.member(own.id());
        boolean isMinority = 2 * own.voters().size() <= own.listed().size();
        List<String> losses =
                own.leader() == 0 && view.mode() == Mode.LIST && !view.mayElect(own) ? losses(view) : List.of();
        Optional<Step> move = Addresses.update(view);
        if (isMinority && own.isCaughtUp() && !view.has(Fact.ASKED_SINCE_CAUGHT_UP)) {
            return Obstacle.NOT_ASKED.with();
        } else if (!losses.isEmpty()) {
            List<PeerState> survivors = view.states(Relation.SAME);
            survivors.add(own);
            return Advice.lostQuorum(survivors, String.join(", and ", losses));
        } else if (move.isPresent()) {
            return move.get();
        } else if (entry == null || !own.isCaughtUp()) {
            return Obstacle.NOT_CAUGHT_UP.with();
        } else if (view.mode() == Mode.LIST && own.voters().size() > 1 && !Addresses.isReached(view)) {
            return Obstacle.NOT_REACHED.with(String.join(",", entry.peerUrls()));
        } else if (entry.learner()) {
            return VoteRules.askForVote(view);
        }
        return own.leads() && own.admits() ? VoteRules.removal(view).orElse(new Step.Serve()) : new Step.Serve();
    }

    /** A voter may be gone for good if an empty member with another ID has its place, or if it is silent and not listed. */
    private static List<String> losses(View view) {
        List<String> losses = new ArrayList<>();
        view.states(other -> !other.hasData() && view.own().member(other.id()) == null)
                .forEach(empty -> losses.add("there is no data on " + empty.name()));
        view.voters(voter ->
                        !view.hears(voter) && VoteRules.drops(view, view.own().self(), voter))
                .forEach(voter -> losses.add(voter.describe() + " is silent and not listed"));
        return losses;
    }
}
