package dev.quoin.server.admission;

import dev.quoin.gocompat.flags.Quoted;
import dev.quoin.server.admission.Histories.Relation;
import dev.quoin.server.admission.PeerSurvey.Answer;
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
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All that the {@link Planner} knows.
 *
 * @param answers what was heard at each URL. An answer that does not count is turned into silence here
 * @param newcomer the member that asks, on the occasion {@code JOIN_REQUEST}
 */
record View(
        Occasion occasion,
        Mode mode,
        PeerState own,
        List<Answer> answers,
        Links links,
        Memory memory,
        @Nullable PeerState newcomer) {

    enum Occasion {
        NO_DATA,
        START,
        ROUND,
        JOIN_REQUEST,
        REMOVED,
        OUTDATED_LOG,
        OTHER_LEADER
    }

    /** The member has {@code --members}, {@code --join}, or only etcd's flags. */
    enum Mode {
        LIST,
        JOIN,
        FLAGS;

        static Mode of(MemberOptions options, MemberDependencies dependencies) {
            if (options.isListed()) {
                return LIST;
            }
            return dependencies.discovery().joinSettings().isSet() ? JOIN : FLAGS;
        }
    }

    enum Fact {
        /** It has {@code --join-replace}. */
        REPLACES,
        /** Its data directory has {@code member.set-aside}. */
        HAS_SET_ASIDE,
        /** It was restored as one of several, and has not compared its history with that of another one yet. */
        JUST_RESTORED,
        /** An earlier process had begun to leave the cluster. */
        LEAVING,
        /** It has applied an entry of its own since its start. */
        CAUGHT_UP,
        /** It has served clients since its start. */
        SERVED,
        /** It admits others if it votes. */
        ADMITS,
        /** It has asked the others since it caught up. */
        ASKED,
        /** It has been ready since its start. */
        WAS_READY,
        /** It neither serves nor admits, and no write of its own can still be committed. */
        QUIET,
        /** An operator has asked it to continue alone. */
        FORCE_REQUESTED,
        /** A linearizable read has just failed. */
        NO_QUORUM,
        /** The limit on learners allows another one. */
        ROOM_FOR_LEARNER,
        /** It will not ask again why it was removed. */
        LAST_ATTEMPT
    }

    /**
     * What the member knows of others by their IDs.
     *
     * @param connected the members that it has a connection with, and itself
     * @param reachedBy the members that have connected to it
     * @param silent for how long each member has been silent that is so now
     */
    record Links(
            Set<Long> connected, Set<Long> reachedBy, Map<Long, Duration> silent, Function<Long, Removal> removals) {
        static final Links NONE = new Links(Set.of(), Set.of(), Map.of(), id -> Removal.NONE);
    }

    /**
     * What the member remembers.
     *
     * @param apartFrom the last answers of the members that it stands apart from
     * @param joining the members that the cluster had when this one joined it; none once it has voted
     * @param refusedBy the member that has last refused it as removed, or 0
     * @param otherLeader describes another history's leader that has just sent it a message, or is empty
     */
    record Memory(
            Set<Fact> facts,
            List<PeerState> apartFrom,
            List<ClusterMember> joining,
            long refusedBy,
            String otherLeader) {}

    View {
        answers = answers.stream()
                .map(answer -> answer.state()
                        .flatMap(state -> doubt(own, newcomer, answer.url(), state))
                        .map(doubt -> new Answer(answer.url(), Optional.empty(), Answer.Kind.STRANGER, doubt))
                        .orElse(answer))
                .toList();
    }

    /** A name is no identity: an address may have passed to another member, or to another cluster with the same names. */
    private static Optional<String> doubt(PeerState own, @Nullable PeerState newcomer, String url, PeerState other) {
        if (!other.token().equals(own.token())) {
            return Optional.of("it has another --initial-cluster-token");
        }
        boolean isListed = url.equals(own.listed().get(other.name()));
        boolean isRecorded = (!other.hasData() || other.clusterId() == own.clusterId())
                && own.member(other.id())
                        .filter(entry -> Addresses.has(entry, url))
                        .isPresent();
        return isListed || isRecorded || (newcomer != null && newcomer.id() == other.id())
                ? Optional.empty()
                : Optional.of("its name is " + Quoted.text(other.name()));
    }

    boolean has(Fact fact) {
        return memory.facts().contains(fact);
    }

    boolean isConnected(ClusterMember member) {
        return links.connected().contains(member.id());
    }

    Stream<Answer> answersAt(List<String> urls) {
        return answers.stream().filter(answer -> urls.contains(answer.url()));
    }

    Optional<PeerState> stateAt(@Nullable String url) {
        return answersAt(Stream.ofNullable(url).toList())
                .flatMap(answer -> answer.state().stream())
                .findFirst();
    }

    /** Returns the state of each process that has answered, once. */
    List<PeerState> states() {
        List<PeerState> states = new ArrayList<>();
        for (Answer answer : answers) {
            answer.state()
                    .filter(state -> states.stream().noneMatch(state::isSameProcessAs))
                    .ifPresent(states::add);
        }
        return states;
    }

    Relation relation(PeerState other) {
        return Histories.relate(own.withRemoval(links.removals().apply(other.id())), other);
    }

    List<PeerState> states(Relation relation) {
        return states().stream().filter(other -> relation(other) == relation).toList();
    }

    /** Returns the state of a member of this history, which may be this one. */
    Optional<PeerState> stateOf(ClusterMember member) {
        return Stream.concat(Stream.of(own), states().stream())
                .filter(state -> state.id() == member.id() && (state.equals(own) || relation(state) == Relation.SAME))
                .findFirst();
    }

    /** Returns whether a member takes part. A learner must answer, because one that only makes connections could never vote. */
    boolean hears(ClusterMember member) {
        return member.id() == own.id()
                || member.id() == own.leader()
                || (!member.learner() && isConnected(member))
                || states().stream().anyMatch(state -> state.id() == member.id())
                || answersAt(member.peerUrls()).anyMatch(answer -> answer.kind() == Answer.Kind.STARTING);
    }

    /** Returns the members with another history. One that would not give way still counts while it is silent. */
    List<PeerState> otherHistories() {
        List<PeerState> states = states();
        Set<String> answering = states.stream().map(PeerState::name).collect(Collectors.toSet());
        Stream<PeerState> remembered = memory.apartFrom().stream()
                .filter(other -> !answering.contains(other.name()))
                .filter(other -> Set.of(Relation.DIFFERENT, Relation.SUPERSEDED).contains(relation(other)));
        return Stream.concat(states.stream().filter(other -> relation(other).isApart()), remembered)
                .toList();
    }
}
