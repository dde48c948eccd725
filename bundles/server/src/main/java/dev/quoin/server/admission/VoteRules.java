package dev.quoin.server.admission;

import static dev.quoin.gocompat.admission.AdmissionPlanner.LOST_AFTER;

import dev.quoin.server.admission.Histories.Relation;
import dev.quoin.server.admission.PeerSurvey.Answer;
import dev.quoin.server.admission.View.Fact;
import dev.quoin.server.admission.View.Mode;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.Removal;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The part of the {@link Planner} that gives and takes votes. Each step follows from the current members and lists alone, so nothing has to
 * be remembered across a crash.
 */
final class VoteRules {
    private static final int LEARNERS_MAX = 31;

    /** What the voters' lists say about a member's vote. */
    enum Verdict {
        GRANTED,
        /** No majority lists it, and a running voter has a list that does not. */
        DENIED,
        /** Too few voters have answered. */
        OPEN
    }

    private VoteRules() {}

    /** D12 to D14. A learner that has been ready stays so until it votes. */
    static Step askForVote(View view) {
        PeerState own = view.own();
        if (view.mode() == Mode.LIST && isDenied(view, own)) {
            return Step.SERVE;
        }
        List<ClusterMember> voters = own.voters();
        List<ClusterMember> absent = voters.stream()
                .filter(voter ->
                        !view.isConnected(voter) || !view.links().reachedBy().contains(voter.id()))
                .toList();
        String problem = view.has(Fact.WAS_READY) ? "" : "it is a learner, and waits for its promotion";
        Step step;
        // The others must be a quorum without this member, which a single voter cannot be.
        if (voters.size() - absent.size() < Math.min(voters.size(), (voters.size() + 1) / 2 + 1)) {
            step = Obstacle.VOTERS_ABSENT.with(Advice.describe(absent, " or "));
        } else if (view.mode() == Mode.JOIN) {
            // A follower of etcd 3.4 with authentication lets a promotion time out, so the leader is asked first.
            List<String> urls = voters.stream()
                    .filter(voter -> !absent.contains(voter))
                    .sorted(Comparator.comparing(voter -> voter.id() != own.leader()))
                    .flatMap(voter -> voter.clientUrls().stream())
                    .toList();
            step = new Step.AskAsClient(urls, problem);
        } else if (verdict(view, own) == Verdict.OPEN) {
            step = Obstacle.NO_MAJORITY.with();
        } else {
            step = askToJoin(view, other -> view.relation(other) == Relation.SAME, problem);
        }
        return step instanceof Step.Wait && view.has(Fact.WAS_READY) ? Step.SERVE : step;
    }

    /** Asks the leader, or else another voter that admits members to the wanted cluster. */
    static Step askToJoin(View view, Predicate<PeerState> wanted, String problem) {
        return view.answers().stream()
                .filter(answer ->
                        answer.state().filter(wanted.and(PeerState::admits)).isPresent())
                .max(Comparator.comparing(answer -> answer.state().orElseThrow().leads()))
                .<Step>map(answer -> new Step.AskToJoin(answer.url(), problem))
                .orElseGet(Obstacle.NOBODY_ADMITS::with);
    }

    /** V1 to V7. */
    static Step admit(View view, PeerState newcomer) {
        PeerState own = view.own();
        ClusterMember known = own.member(newcomer.id()).orElse(null);
        List<String> listed =
                Stream.ofNullable(newcomer.listed().get(newcomer.name())).toList();
        for (List<String> urls : List.of(newcomer.self().peerUrls(), listed)) {
            if (!urls.isEmpty() && urls.stream().noneMatch(url -> leadsTo(view, url, newcomer))) {
                return Obstacle.UNREACHABLE.with(own.name(), String.join(",", urls));
            }
        }
        if (known == null && (newcomer.hasData() || view.links().removals().apply(newcomer.id()) != Removal.NONE)) {
            return Obstacle.UNKNOWN_ID.with();
        }
        return replacement(view, newcomer)
                .or(() -> removal(view))
                .filter(Step.Remove.class::isInstance)
                .orElseGet(() -> known == null ? addition(view, newcomer) : promotion(view, known, newcomer));
    }

    /** V2. A member is certainly not running at a URL that the newcomer answers at. */
    private static Optional<Step> replacement(View view, PeerState newcomer) {

        return rivals(view, newcomer)
                .filter(rival -> verdict(view, newcomer) == Verdict.GRANTED || hasJoinedByItself(rival))
                .filter(rival -> {
                    boolean isFormerSelf =
                            newcomer.self().peerUrls().stream().allMatch(url -> Addresses.has(rival, url))
                                    && (rival.name().equals(newcomer.name()) || !rival.started() || rival.learner());
                    return isSilent(view, rival, isFormerSelf ? Duration.ZERO : LOST_AFTER) && canSpare(view, rival);
                })
                .findFirst()
                .map(rival ->
                        new Step.Remove(rival, "it is silent, and " + newcomer.name() + " has its name or its URL"));
    }

    /** V2 to V4. */
    static Optional<Step> removal(View view) {
        long self = view.own().id();
        Stream<Step> unlisted = view.own().members().stream()
                .filter(member -> member.learner() ? hasJoinedByItself(member) : isDropped(view, member))
                .filter(member -> isSilent(view, member, LOST_AFTER) || drops(view, member, member))
                .filter(member -> canSpare(view, member))
                .sorted(Comparator.comparing(member -> member.id() == self))
                .map(member ->
                        member.id() == self ? new Step.HandOver() : new Step.Remove(member, cause(view, member)));
        Stream<Step> replaced = view.own().members().stream()
                .flatMap(member -> view.stateOf(member).stream())
                .flatMap(running -> replacement(view, running).stream());
        return Stream.concat(replaced, unlisted).findFirst();
    }

    private static String cause(View view, ClusterMember member) {
        return (member.learner() ? "it is a learner" : "the --members of a majority of the voters lack its name")
                + (view.hears(member) ? ", and its own list lacks it" : ", and it has been silent for 30 s");
    }

    /** V5. */
    private static Step promotion(View view, ClusterMember entry, PeerState learner) {
        if (!entry.learner() || !learner.hasData() || !entry.name().equals(learner.name())) {
            return Step.SERVE;
        } else if (verdict(view, learner) != Verdict.GRANTED) {
            return Obstacle.NO_MAJORITY.with();
        }
        return rivals(view, learner)
                .filter(rival -> !rival.learner())
                .findFirst()
                .<Step>map(rival -> Obstacle.NOT_REPLACED.with(rival.describe()))
                .orElseGet(() -> new Step.Promote(entry));
    }

    /** V6, V7. */
    private static Step addition(View view, PeerState newcomer) {
        PeerState own = view.own();
        List<String> urls =
                Addresses.spelledBeside(own.members(), newcomer.self().peerUrls());
        boolean isDenied = verdict(view, newcomer) == Verdict.DENIED;
        for (ClusterMember other : own.members()) {
            if (!Collections.disjoint(
                    other.peerUrls(), isDenied ? urls : newcomer.self().peerUrls())) {
                return Obstacle.NOT_REPLACED.with(other.describe());
            }
        }
        ClusterMember learner = new ClusterMember(newcomer.id(), urls, true, newcomer.name(), List.of());
        if (own.clusterVersion().startsWith("3.3.")) {
            return Obstacle.NO_LEARNERS.with();
        } else if (view.has(Fact.ROOM_FOR_LEARNER)) {
            return new Step.Add(learner, false);
        }
        List<ClusterMember> learners =
                own.members().stream().filter(ClusterMember::learner).toList();
        for (ClusterMember other : learners) {
            boolean staysLearner =
                    view.stateOf(other).filter(state -> isDenied(view, state)).isPresent();
            if (hasJoinedByItself(other) && !staysLearner) {
                return Obstacle.JOINING_FIRST.with(other.describe());
            }
        }
        // Any other release would refuse the entry, and go on with other members. One that never ran starts from a
        // snapshot.
        boolean allAgree = own.members().stream()
                .filter(member -> !member.learner() || member.started())
                .allMatch(member -> view.stateOf(member)
                        .filter(state -> state.details().takesMoreLearners())
                        .isPresent());
        return allAgree && learners.size() < LEARNERS_MAX
                ? new Step.Add(learner, true)
                : Obstacle.TOO_MANY_LEARNERS.with(Advice.describe(learners, " or "));
    }

    /** Returns whether a learner gets no vote until an operator acts: the lists deny it one, or a running voter has its name. */
    static boolean isDenied(View view, PeerState learner) {
        return verdict(view, learner) == Verdict.DENIED
                || runningNamesake(view, learner).isPresent();
    }

    static Optional<ClusterMember> runningNamesake(View view, PeerState learner) {
        return rivals(view, learner)
                .filter(rival -> !rival.learner() && rival.name().equals(learner.name()) && view.hears(rival))
                .findFirst();
    }

    private static Verdict verdict(View view, PeerState candidate) {
        List<ClusterMember> voters = view.own().voters();
        List<Boolean> opinions = voters.stream()
                .flatMap(voter -> listOf(view, voter).stream())
                .map(list -> (list.isEmpty() ? view.own().listed() : list).get(candidate.name()))
                .map(url -> url != null && leadsTo(view, url, candidate))
                .toList();
        if (2 * Collections.frequency(opinions, true) > voters.size()) {
            return Verdict.GRANTED;
        }
        return opinions.contains(false) ? Verdict.DENIED : Verdict.OPEN;
    }

    /** A member need not be able to reach its own URL. */
    private static boolean leadsTo(View view, String url, PeerState member) {
        return (member.equals(view.own()) && url.equals(member.listed().get(member.name())))
                || view.stateAt(url)
                        .filter(state ->
                                state.id() == member.id() && state.name().equals(member.name()))
                        .isPresent();
    }

    /** Returns the list of a member that runs, which is empty if it has none, or if it is etcd. */
    private static Optional<Map<String, String>> listOf(View view, ClusterMember member) {
        boolean isEtcd = view.isConnected(member)
                && view.answersAt(member.peerUrls()).anyMatch(answer -> answer.kind() == Answer.Kind.NO_STATE);
        return view.stateOf(member).map(PeerState::listed).or(() -> isEtcd ? Optional.of(Map.of()) : Optional.empty());
    }

    private static boolean isDropped(View view, ClusterMember voter) {
        List<ClusterMember> voters = view.own().voters();
        return 2 * voters.stream().filter(other -> drops(view, other, voter)).count() > voters.size();
    }

    private static boolean drops(View view, ClusterMember owner, ClusterMember member) {
        return listOf(view, owner).filter(list -> !keeps(view, list, member)).isPresent();
    }

    /** A member that has never started has no name, and is known by its URL. */
    static boolean keeps(View view, Map<String, String> list, ClusterMember member) {
        String name = view.stateOf(member).map(PeerState::name).orElse(member.name());
        return list.isEmpty()
                || (name.isEmpty() ? !Collections.disjoint(list.values(), member.peerUrls()) : list.containsKey(name));
    }

    /** Returns the other members that have a member's name or URL. */
    private static Stream<ClusterMember> rivals(View view, PeerState member) {
        return view.own().members().stream()
                .filter(other -> other.id() != member.id())
                .filter(other -> other.name().equals(member.name())
                        || member.self().peerUrls().stream().anyMatch(url -> Addresses.has(other, url)));
    }

    /** A learner that an operator has added has no drawn ID. */
    private static boolean hasJoinedByItself(ClusterMember member) {
        return member.learner() && MemberIds.isDrawn(member.id());
    }

    private static boolean isSilent(View view, ClusterMember member, Duration atLeast) {
        return !view.hears(member)
                && view.links()
                                .silent()
                                .getOrDefault(member.id(), Duration.ZERO)
                                .compareTo(atLeast)
                        >= 0;
    }

    private static boolean canSpare(View view, ClusterMember member) {
        List<ClusterMember> rest = view.own().voters().stream()
                .filter(voter -> voter.id() != member.id())
                .toList();
        return 2 * rest.stream().filter(view::isConnected).count() > rest.size();
    }
}
