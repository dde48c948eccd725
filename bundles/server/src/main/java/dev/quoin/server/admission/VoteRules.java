package dev.quoin.server.admission;

import static dev.quoin.common.admission.RemovalRules.LOST_AFTER;

import dev.quoin.common.admission.RemovalRules;
import dev.quoin.common.admission.RemovalRules.Claim;
import dev.quoin.server.admission.Histories.Relation;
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
import java.util.Objects;
import java.util.Optional;

/** The part of the {@link Planner} that gives and takes votes. Each step follows from the current members and lists, so a crash loses nothing. */
final class VoteRules {
    static final String UNPROMOTED = "it is a learner, and waits for its promotion";

    private static final int LEARNERS_MAX = 31;

    private VoteRules() {}

    /** D16 to D18. A learner that has been ready stays so until it votes. */
    static Step askForVote(View view) {
        PeerState own = view.own();
        int voters = own.voters().size();
        List<ClusterMember> absent = view.voters(
                voter -> !view.link(voter).connected() || !view.link(voter).dialsIn());
        String problem = view.has(Fact.WAS_READY) ? "" : UNPROMOTED;
        Step step;
        if (view.mode() == Mode.LIST && isDenied(view, own)) {
            step = new Step.Serve();
        } else if (voters - absent.size() < Math.min(voters, (voters + 1) / 2 + 1)) {
            // The others must be a quorum without this member, which a single voter cannot be.
            step = Obstacle.VOTERS_ABSENT.with(Advice.describe(absent));
        } else if (view.mode() == Mode.JOIN) {
            // A follower of etcd 3.4 with authentication lets a promotion time out, so the leader is asked first.
            List<String> urls = view.voters(voter -> !absent.contains(voter)).stream()
                    .sorted(Comparator.comparing(voter -> voter.id() != own.leader()))
                    .flatMap(voter -> voter.clientUrls().stream())
                    .toList();
            step = new Step.AskAsClient(urls, problem);
        } else {
            step = isListed(view, own)
                    ? askToJoin(view, view.states(Relation.SAME), problem)
                    : Obstacle.NO_MAJORITY.with();
        }
        return step instanceof Step.Wait && view.has(Fact.WAS_READY) ? new Step.Serve() : step;
    }

    /** Asks the leader, or else another of these members that admits others. */
    static Step askToJoin(View view, List<PeerState> members, String problem) {
        return members.stream()
                .filter(PeerState::admits)
                .max(Comparator.comparing(PeerState::leads))
                .<Step>map(voter -> new Step.AskToJoin(view.urlOf(voter), problem))
                .orElseGet(Obstacle.NOBODY_ADMITS::with);
    }

    /** V1 to V8. */
    static Step admit(View view, PeerState newcomer) {
        List<String> urls = newcomer.self().peerUrls();
        String listedUrl = newcomer.listedUrl();
        ClusterMember entry = view.own().member(newcomer.id());
        boolean isContradicted = view.answers().stream()
                .map(PeerSurvey.Answer::state)
                .anyMatch(state -> state != null
                        && newcomer.isSameProcessAs(state)
                        && !state.self().isAt(urls));
        if (isContradicted || urls.stream().noneMatch(url -> view.leadsTo(url, newcomer))) {
            return Obstacle.UNREACHABLE.with(view.own().name(), String.join(",", urls));
        } else if (listedUrl != null && !view.leadsTo(listedUrl, newcomer)) {
            return Obstacle.UNREACHABLE.with(view.own().name(), listedUrl);
        } else if (entry == null
                && (newcomer.hasData() || view.link(newcomer.self()).removal() != Removal.NONE)) {
            return Obstacle.UNKNOWN_ID.with();
        } else if (entry == null
                && view.has(Fact.AUTHENTICATES)
                && !view.has(Fact.NEWCOMER_CERTIFIED)
                && !isListed(view, newcomer)) {
            return Obstacle.NOT_TRUSTED.with(
                    newcomer.name() + "=" + Objects.requireNonNullElse(listedUrl, urls.get(0)));
        }
        return replacement(view, newcomer)
                .or(() -> removal(view).filter(Step.Remove.class::isInstance))
                .orElseGet(() -> entry == null ? addition(view, newcomer) : promotion(view, entry, newcomer));
    }

    /** V2. A member is certainly not running at a URL that its successor answers at. */
    private static Optional<Step> replacement(View view, PeerState successor) {
        for (ClusterMember rival : rivals(view, successor)) {
            boolean isFormerSelf = successor.self().peerUrls().stream().allMatch(url -> Addresses.has(rival, url))
                    && (rival.name().equals(successor.name()) || !rival.started() || rival.learner());
            Claim claim = isListed(view, successor) ? Claim.LISTED : Claim.NONE;
            if (isSilentFor(RemovalRules.ofRival(claim, hasJoinedByItself(rival), isFormerSelf), view, rival)
                    && canSpare(view, rival)) {
                return Optional.of(
                        new Step.Remove(rival, "it is silent, and " + successor.name() + " has its name or URL"));
            }
        }
        return Optional.empty();
    }

    /** V2 to V4. A leader that has to go removes the others first. */
    static Optional<Step> removal(View view) {
        Step own = null;
        for (ClusterMember member : view.own().members()) {
            Optional<Step> replacement = view.stateOf(member).flatMap(state -> replacement(view, state));
            Optional<Duration> silence = member.learner()
                    ? RemovalRules.ofLearner(hasJoinedByItself(member))
                    : Optional.of(LOST_AFTER).filter(lost -> view.isMajority(voter -> drops(view, voter, member)));
            boolean isLost = isSilentFor(silence, view, member);
            boolean goes = silence.isPresent() && (isLost || drops(view, member, member)) && canSpare(view, member);
            if (replacement.isPresent()) {
                return replacement;
            } else if (isUntrusted(view, member)) {
                return Optional.of(new Step.Remove(
                        member, "the cluster has authentication, and it is neither listed nor has a peer certificate"));
            } else if (goes && member.id() == view.own().id()) {
                own = new Step.HandOver();
            } else if (goes) {
                String standing =
                        member.learner() ? "it is a learner" : "a majority of the voters do not list its name";
                String consent = isLost ? "it has been silent for 30 s" : "its own --members lacks it";
                return Optional.of(new Step.Remove(member, standing + ", and " + consent));
            }
        }
        return Optional.ofNullable(own);
    }

    /** V4. It has joined while authentication was off. A voter that is merely silent is no evidence against it. */
    private static boolean isUntrusted(View view, ClusterMember member) {
        return view.has(Fact.AUTHENTICATES)
                && hasJoinedByItself(member)
                && view.link(member).lacksCertificate()
                && view.stateOf(member)
                        .filter(state -> 2 * against(view, state).size()
                                >= view.own().voters().size())
                        .isPresent();
    }

    /** V5. */
    private static Step promotion(View view, ClusterMember entry, PeerState learner) {
        List<ClusterMember> rivals = view.voters(rivals(view, learner)::contains);
        if (!entry.learner() || !learner.hasData() || !entry.name().equals(learner.name())) {
            return new Step.Serve();
        } else if (!isListed(view, learner)) {
            return Obstacle.NO_MAJORITY.with();
        }
        return rivals.isEmpty() ? new Step.Promote(entry) : Obstacle.NOT_REPLACED.with(Advice.describe(rivals));
    }

    /** V6 to V8. A newcomer that may replace nobody takes another spelling of a URL that is in use. */
    private static Step addition(View view, PeerState newcomer) {
        List<String> advertised = newcomer.self().peerUrls();
        List<String> urls =
                isDenied(view, newcomer) ? Addresses.spelledBeside(view.own().members(), advertised) : advertised;
        ClusterMember learner = new ClusterMember(newcomer.id(), urls, true, newcomer.name(), List.of());
        List<ClusterMember> holders = view.members(other -> !Collections.disjoint(other.peerUrls(), urls));
        List<ClusterMember> learners = view.members(ClusterMember::learner);
        List<ClusterMember> first = view.members(other -> hasJoinedByItself(other)
                && !view.stateOf(other).map(state -> isDenied(view, state)).orElse(false));
        // A member that tells no state may be etcd, which would refuse a learner beyond the limit, and go on with other
        // members.
        List<ClusterMember> doubtful = view.members(other ->
                (other.started() || !other.learner()) && view.stateOf(other).isEmpty());
        if (!holders.isEmpty()) {
            return Obstacle.NOT_REPLACED.with(Advice.describe(holders));
        } else if (view.own().clusterVersion().startsWith("3.3.")) {
            return Obstacle.NO_LEARNERS.with();
        } else if (view.has(Fact.ROOM_FOR_LEARNER)) {
            return new Step.Add(learner, false);
        } else if (!first.isEmpty()) {
            return Obstacle.JOINING_FIRST.with(Advice.describe(first));
        } else if (doubtful.isEmpty() && learners.size() < LEARNERS_MAX) {
            return new Step.Add(learner, true);
        }
        // One more voter does not enlarge the quorum of an even number, so nothing waits for it while it catches up.
        return view.own().voters().size() % 2 == 0
                        && isListed(view, newcomer)
                        && rivals(view, newcomer).isEmpty()
                ? new Step.Add(new ClusterMember(newcomer.id(), urls, false, newcomer.name(), List.of()), false)
                : Obstacle.TOO_MANY_LEARNERS.with(Advice.describe(learners));
    }

    /** Returns whether a majority of the voters list a member's name and URL. */
    private static boolean isListed(View view, PeerState member) {
        return view.isMajority(voter ->
                view.listOf(voter).filter(list -> lists(view, list, member)).isPresent());
    }

    /** Returns whether a learner gets no vote until an operator acts. Silence alone denies nothing. */
    static boolean isDenied(View view, PeerState learner) {
        return isUnlisted(view, learner) || !namesakes(view, learner).isEmpty();
    }

    /** Returns the running learners that have joined by themselves, and that the majority does not list. */
    static List<ClusterMember> unlistedLearners(View view) {
        return view.members(member -> hasJoinedByItself(member)
                && view.stateOf(member).filter(state -> isUnlisted(view, state)).isPresent());
    }

    private static boolean isUnlisted(View view, PeerState learner) {
        return !against(view, learner).isEmpty() && !isListed(view, learner);
    }

    /** Returns the voters that run with a list that lacks a learner's name and URL. */
    private static List<ClusterMember> against(View view, PeerState learner) {
        return view.voters(voter ->
                view.listOf(voter).filter(list -> !lists(view, list, learner)).isPresent());
    }

    static List<ClusterMember> namesakes(View view, PeerState learner) {
        return view.voters(voter -> voter.name().equals(learner.name()) && view.hears(voter));
    }

    /** A member need not be able to reach its own URL. */
    private static boolean lists(View view, Map<String, String> list, PeerState member) {
        String url = (list.isEmpty() ? view.own().listed() : list).get(member.name());
        return view.leadsTo(url, member)
                || (member.isSameProcessAs(view.own()) && url != null && url.equals(member.listedUrl()));
    }

    /** Returns whether {@code owner} runs with a list that lacks a member's name, or the URL of one that has never started. */
    static boolean drops(View view, ClusterMember owner, ClusterMember member) {
        Map<String, String> list = view.listOf(owner).orElse(Map.of());
        String name = view.stateOf(member).map(PeerState::name).orElse(member.name());
        return !list.isEmpty()
                && (name.isEmpty() ? Collections.disjoint(list.values(), member.peerUrls()) : !list.containsKey(name));
    }

    /** Returns the other members that have a member's name or URL. */
    private static List<ClusterMember> rivals(View view, PeerState member) {
        List<String> urls = member.self().peerUrls();
        return view.members(other -> other.id() != member.id()
                && (other.name().equals(member.name()) || urls.stream().anyMatch(url -> Addresses.has(other, url))));
    }

    /** A learner that an operator has added has no drawn ID. */
    private static boolean hasJoinedByItself(ClusterMember member) {
        return member.learner() && MemberIds.isDrawn(member.id());
    }

    private static boolean isSilentFor(Optional<Duration> silence, View view, ClusterMember member) {
        return silence.isPresent()
                && !view.hears(member)
                && view.link(member).silence().compareTo(silence.get()) >= 0;
    }

    private static boolean canSpare(View view, ClusterMember member) {
        List<ClusterMember> rest = view.voters(voter -> voter.id() != member.id());
        return 2
                        * view.voters(voter ->
                                        rest.contains(voter) && view.link(voter).connected())
                                .size()
                > rest.size();
    }
}
