package dev.quoin.server.admission;

import dev.quoin.gocompat.flags.Quoted;
import dev.quoin.server.admission.Histories.Relation;
import dev.quoin.server.admission.PeerSurvey.Answer;
import dev.quoin.server.admission.PeerSurvey.Kind;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Removal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All that the {@link Planner} knows.
 *
 * @param answers what was heard at each URL. An answer that does not count is turned into silence here
 * @param links what the member knows of another one by its ID
 * @param apartFrom the last answers of the members that it stands apart from
 * @param callers the members with data that list this one and have called it, and that its own list lacks
 * @param newcomer the member that asks to join, if one does
 */
record View(
        Mode mode,
        PeerState own,
        Set<Fact> facts,
        List<Answer> answers,
        LongFunction<Link> links,
        List<PeerState> apartFrom,
        List<PeerState> callers,
        @Nullable PeerState newcomer) {

    /** The member has {@code --members}, {@code --join}, or only etcd's flags. */
    enum Mode {
        LIST,
        JOIN,
        FLAGS;

        static Mode of(MemberOptions options, MemberDependencies dependencies) {
            boolean joins = dependencies.discovery().joinSettings().isSet();
            return options.isListed() ? LIST : joins ? JOIN : FLAGS;
        }
    }

    enum Fact {
        BEFORE_RAFT,
        /** It has applied an entry of its own since its start. */
        CAUGHT_UP,
        ASKED_SINCE_CAUGHT_UP,
        HAS_SERVED,
        WAS_READY,
        ADMITS,
        /** It neither serves nor admits, and no write of its own can still be committed. */
        QUIET,
        /** It was restored as one of several, and has not compared its history with that of another one yet. */
        JUST_RESTORED,
        /** It has joined by itself, and has not voted yet. */
        JOINING,
        /** An earlier process had begun to leave the cluster. */
        LEAVING,
        HAS_JOIN_REPLACE,
        HAS_SET_ASIDE,
        /** It has {@code --initial-cluster-state=existing}, and so bootstraps no cluster by itself. */
        EXPECTS_CLUSTER,
        FORCE_REQUESTED,
        NOTHING_APPLIED,
        /** A linearizable read has just failed. */
        NO_QUORUM,
        ROOM_FOR_LEARNER,
        /** Clients need a password or a certificate. */
        AUTHENTICATES,
        /** The newcomer has asked over a connection whose client certificate was verified. */
        NEWCOMER_CERTIFIED,
        /** Another member has refused its connection as that of a removed member. */
        REFUSED,
        REMOVED,
        /** Its log lacks entries that it has acknowledged. */
        LOG_OUTDATED,
        /** The leader of another history with its IDs has just sent it a message. */
        OTHER_LEADER,
        /** Any member of such a history has just called it. */
        OTHER_MEMBER
    }

    /**
     * Whether this member has a connection to another one, whether that one has dialed it, and for how long it has been silent.
     *
     * @param lacksCertificate whether it has sent requests, and none of them with a verified peer certificate
     */
    record Link(boolean connected, boolean dialsIn, Duration silence, Removal removal, boolean lacksCertificate) {
        static final Link NONE = new Link(false, false, Duration.ZERO, Removal.NONE, false);
    }

    View {
        answers = answers.stream().map(answer -> checked(answer, own, newcomer)).toList();
    }

    /** A name is no identity: an address may have passed to another member, or to another cluster with the same names. */
    private static Answer checked(Answer answer, PeerState own, @Nullable PeerState newcomer) {
        PeerState other = answer.state();
        if (other == null) {
            return answer;
        } else if (!ClusterToken.isOf(other, own.token())) {
            return new Answer(answer.url(), Kind.STRANGER, null, "it has another --initial-cluster-token");
        }
        ClusterMember entry = other.hasData() && other.clusterId() != own.clusterId() ? null : own.member(other.id());
        boolean wasAsked = answer.url().equals(own.listed().get(other.name()))
                || (entry != null && Addresses.has(entry, answer.url()))
                || (newcomer != null && newcomer.id() == other.id());
        return wasAsked
                ? answer
                : new Answer(answer.url(), Kind.STRANGER, null, "its name is " + Quoted.text(other.name()));
    }

    boolean has(Fact fact) {
        return facts.contains(fact);
    }

    Link link(ClusterMember member) {
        return links.apply(member.id());
    }

    List<ClusterMember> members(Predicate<ClusterMember> wanted) {
        return own.members().stream().filter(wanted).toList();
    }

    List<ClusterMember> voters(Predicate<ClusterMember> wanted) {
        return members(member -> !member.learner() && wanted.test(member));
    }

    boolean isMajority(Predicate<ClusterMember> wanted) {
        return 2 * voters(wanted).size() > own.voters().size();
    }

    boolean answers(ClusterMember member, Kind kind) {
        return answers.stream()
                .anyMatch(each -> each.kind() == kind && member.peerUrls().contains(each.url()));
    }

    /** Returns whether the process with this state has answered at a URL. */
    boolean leadsTo(@Nullable String url, PeerState process) {
        return answers.stream().anyMatch(each -> each.url().equals(url) && process.isSameProcessAs(each.state()));
    }

    String urlOf(PeerState process) {
        return answers.stream()
                .filter(each -> process.isSameProcessAs(each.state()))
                .toList()
                .get(0)
                .url();
    }

    /** Returns the wanted states among those of the other processes that have answered. */
    List<PeerState> states(Predicate<PeerState> wanted) {
        List<PeerState> states = new ArrayList<>();
        for (Answer answer : answers) {
            PeerState state = answer.state();
            if (state != null
                    && !own.isSameProcessAs(state)
                    && wanted.test(state)
                    && states.stream().noneMatch(state::isSameProcessAs)) {
                states.add(state);
            }
        }
        return states;
    }

    List<PeerState> states(Relation relation) {
        return states(other -> relation(other) == relation);
    }

    Relation relation(PeerState other) {
        return Histories.relate(own, links.apply(other.id()).removal(), other);
    }

    /** Returns the state of a running member of this history, which may be this one. */
    Optional<PeerState> stateOf(ClusterMember member) {
        return member.id() == own.id()
                ? Optional.of(own)
                : states(other -> other.id() == member.id() && relation(other) == Relation.SAME).stream()
                        .findFirst();
    }

    /** Returns the list of a running member, which is empty if it has none or is etcd. */
    Optional<Map<String, String>> listOf(ClusterMember member) {
        boolean isEtcd = link(member).connected() && answers(member, Kind.NO_STATE);
        return isEtcd ? Optional.of(Map.of()) : stateOf(member).map(PeerState::listed);
    }

    /** Returns whether a member takes part. A learner must answer, because one that only makes connections could never vote. */
    boolean hears(ClusterMember member) {
        return member.id() == own.id()
                || member.id() == own.leader()
                || (!member.learner() && link(member).connected())
                || !states(other -> other.id() == member.id()).isEmpty()
                || answers(member, Kind.STARTING);
    }

    /**
     * Returns whether a majority of the voters that a member knows are running, so that they need no help to elect a leader. A founder counts before
     * it has opened its log. A member that knows no voter yet cannot tell that any is lost.
     */
    boolean mayElect(PeerState member) {
        long running = member.voters().stream()
                .filter(voter -> voter.id() == own.id()
                        || link(voter).connected()
                        || answers(voter, Kind.STARTING)
                        || !states(other -> other.id() == voter.id()
                                        && !member.hasLeftBehind(other)
                                        && !other.hasLeftBehind(member))
                                .isEmpty())
                .count();
        return member.voters().isEmpty() || 2 * running > member.voters().size();
    }

    /** Returns the members with another history. One that would not give way still counts while it is silent. */
    List<PeerState> otherHistories() {
        List<PeerState> others = states(other -> other.hasData() && relation(other) != Relation.SAME);
        for (PeerState last : apartFrom) {
            boolean stays = relation(last) == Relation.DIFFERENT || relation(last) == Relation.SUPERSEDED;
            if (stays && states(other -> other.name().equals(last.name())).isEmpty()) {
                others.add(last);
            }
        }
        return others;
    }
}
