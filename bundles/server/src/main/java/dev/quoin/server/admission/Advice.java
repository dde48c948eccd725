package dev.quoin.server.admission;

import dev.quoin.common.datadir.DataLayout;
import dev.quoin.os.ShellWords;
import dev.quoin.server.admission.Histories.Relation;
import dev.quoin.server.admission.View.Mode;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.Removal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Writes the messages that describe other members, or that print a command. One that asks to give up data shows both sides. */
final class Advice {
    private Advice() {}

    /** Returns where the cluster differs from the list although the member serves, or the empty string. */
    static String warning(View view) {
        PeerState own = view.own();
        if (view.mode() != Mode.LIST || !own.isCaughtUp()) {
            return "";
        }
        List<String> warnings = new ArrayList<>();
        List<ClusterMember> namesakes = VoteRules.namesakes(view, own);
        if (own.self().learner() && VoteRules.isDenied(view, own)) {
            warnings.add(
                    namesakes.isEmpty()
                            ? "this member serves without a vote, because no majority of the voters list its name and URL."
                                    + " Restart them with a --members that does, or run "
                                    + etcdctl(view, "promote", own.id())
                            : "this member serves without a vote until you stop " + describe(namesakes));
        }
        for (ClusterMember learner :
                own.self().learner() ? List.<ClusterMember>of() : VoteRules.unlistedLearners(view)) {
            warnings.add(
                    learner.describe() + " has joined without a vote and has a copy of the data, but no majority of"
                            + " the voters list its name and URL. To keep it out, run "
                            + etcdctl(view, "remove", learner.id()));
        }
        for (ClusterMember voter : view.voters(each -> VoteRules.drops(view, own.self(), each))) {
            warnings.add("the quorum still counts " + voter.describe() + ", which --members does not list. It is"
                    + " removed when a majority of the voters run with this list, and it does too or has been silent"
                    + " for 30 s. To remove it now, run " + etcdctl(view, "remove", voter.id()));
        }
        if (!view.otherHistories().isEmpty()) {
            warnings.add("the data of " + names(view.otherHistories()) + " is of another cluster");
        }
        return String.join("; ", warnings);
    }

    private static String etcdctl(View view, String change, long id) {
        String endpoints = view.voters(voter -> view.link(voter).connected()).stream()
                .flatMap(voter -> voter.clientUrls().stream())
                .collect(Collectors.joining(","));
        return "'etcdctl --endpoints " + ShellWords.quote(endpoints) + " member " + change + " " + MemberIds.hex(id)
                + "' with your options for TLS and login";
    }

    /** Says why a member stands apart from these others, which are none if only another history's leader has called. */
    static String apart(View view, List<PeerState> others) {
        PeerState own = view.own();
        if (others.isEmpty()) {
            return "the leader of a cluster with its IDs but another history calls it, so it serves no client; see its log";
        }
        List<PeerState> different = others.stream()
                .filter(other -> view.relation(other) == Relation.DIFFERENT)
                .toList();
        String problem = "its data is of another cluster than that of " + names(others) + ", so it serves no client. ";
        return different.isEmpty()
                ? problem + "One side has all writes of the other, so the members resolve that by themselves"
                : problem + choice(own, different) + ". To keep this member's data instead, run "
                        + different.stream()
                                .map(other -> givingUp(other) + " on " + other.name())
                                .collect(Collectors.joining(" and "))
                        + ", and restart there";
    }

    static String secondRestore(PeerState own, PeerState other) {
        return "this member was restored, but " + other.name() + " runs a cluster with the same IDs and other data. "
                + choice(own, List.of(other)) + ". To go back to the snapshot, stop all members and restore it on each";
    }

    private static String choice(PeerState own, List<PeerState> others) {
        return "This member is " + side(own) + ". The other side is " + sides(others)
                + ". To set this member's data aside and join the other side, run " + givingUp(own) + " and restart it";
    }

    private static String givingUp(PeerState member) {
        String file = String.join("/", DataLayout.MEMBER, DataLayout.SNAP, DataLayout.DEPARTURE);
        return "'echo " + DataLayout.GIVEN_UP + " > " + path(member, file) + "'";
    }

    static Step lostQuorum(List<PeerState> survivors, String loss) {
        PeerState newest = newest(survivors);
        return Obstacle.LOST_QUORUM.with(
                loss, path(newest, DataLayout.FORCE_REQUEST), names(List.of(newest)), sides(survivors));
    }

    static Step called(List<PeerState> callers) {
        PeerState newest = newest(callers);
        return Obstacle.CALLED.with(sides(callers), path(newest, DataLayout.FORCE_REQUEST), names(List.of(newest)));
    }

    static PeerState newest(List<PeerState> members) {
        return Collections.max(
                members,
                Comparator.comparingLong(PeerState::revision)
                        .thenComparingLong(state -> state.details().logTerm())
                        .thenComparingLong(state -> state.details().logIndex())
                        .thenComparing(PeerState::name, Comparator.reverseOrder()));
    }

    static String removal(Mode mode, Removal removal) {
        return switch (removal) {
            case NONE -> "no other member has told the cause";
            case REQUESTED -> "a client has asked for that, or another member was forced to continue alone";
            case REPLACED ->
                mode == Mode.LIST
                        ? "--members no longer lists its name"
                        : "it was silent, and the others' --members lacks its name or gives its place to another member";
        };
    }

    static String side(PeerState member) {
        String revision = member.hasData() ? "revision " + member.revision() : "an unknown revision";
        return PeerSurvey.oneLine(
                member.name() + " at " + String.join(",", member.self().peerUrls()) + " with cluster ID "
                        + MemberIds.hex(member.clusterId()) + " and " + revision);
    }

    /** Describes a member by its answer. etcd gives none. */
    static String side(ClusterMember member, List<PeerSurvey.Answer> answers) {
        for (PeerSurvey.Answer answer : answers) {
            PeerState state = answer.state();
            if (state != null && state.id() == member.id()) {
                return side(state);
            }
        }
        return "that member, whose revision 'etcdctl endpoint status -w json' shows";
    }

    static String sides(List<PeerState> members) {
        return members.stream().map(Advice::side).collect(Collectors.joining("; "));
    }

    static String names(List<PeerState> members) {
        return PeerSurvey.oneLine(members.stream().map(PeerState::name).collect(Collectors.joining(", ")));
    }

    static String describe(List<ClusterMember> members) {
        return members.stream().map(ClusterMember::describe).collect(Collectors.joining(" and "));
    }

    /** Returns the path of a file in a member's data directory, as a word for a shell. */
    static String path(PeerState member, String file) {
        String request = member.details().forceRequest();
        String directory = request.substring(0, Math.max(0, request.length() - DataLayout.FORCE_REQUEST.length()));
        return ShellWords.quote(PeerSurvey.oneLine(directory + file));
    }

    static String directory(PeerState member) {
        return path(member, "");
    }
}
