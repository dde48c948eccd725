package dev.quoin.operator.plan;

import dev.quoin.operator.plan.ClusterState.Feature;
import dev.quoin.operator.plan.ClusterState.Flag;
import dev.quoin.operator.plan.ClusterState.Member;
import dev.quoin.operator.plan.ClusterState.Pod;
import dev.quoin.operator.plan.RolloutGuard.Objection;
import dev.quoin.operator.plan.RolloutGuard.Response;
import dev.quoin.operator.plan.Step.Cause;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses the next step. It keeps these rules:
 *
 * <ul>
 *   <li>Membership changes only with a quorum, and only if the healthy voters are still a majority afterwards. The one
 *       exception is the second member of a cluster without learners.
 *   <li>A claim, or a pod without one, that may hold data is deleted only after its member was removed, as confirmed by a quorum.
 *       A voter's claim stays until the cluster has its size again and all members are healthy.
 *   <li>A member that still has its data is given up only after the timeout, which runs only while there is a quorum.
 *       A member that is starting has a longer one.
 *   <li>An outdated member is replaced by a new one, which joins first. So an image that does not start harms nothing,
 *       and no image has to read the data directory of another.
 *   <li>A new member votes and gets clients, and an outdated one leaves, only if {@link RolloutGuard} has no objection.
 *   <li>A working voter leaves the client Service before it is removed; see {@link Gates}.
 * </ul>
 */
public final class Planner {
    private static final int SHRINK_FIRST_SIZE_MIN = 3;

    private final ClusterState state;
    private final Set<String> names;
    private final RolloutGuard guard;

    private Planner(ClusterState state) {
        this.state = state;
        this.guard = new RolloutGuard(state);
        this.names = state.members().stream().map(Member::name).collect(Collectors.toSet());
    }

    public static Step next(ClusterState state) {
        Step planned = plan(state);
        return new Gates(state).before(planned).orElse(planned);
    }

    private static Step plan(ClusterState state) {
        if (!state.quorum()) {
            return RecoveryPlanner.next(state);
        }
        if (!state.bootstrapped()) {
            return new Step.RecordBootstrap();
        }
        Planner planner = new Planner(state);
        return planner.finishPrevious()
                .or(planner::repair)
                .or(planner::disarm)
                .or(planner::join)
                .or(planner::awaitHealth)
                .or(planner::releaseClaim)
                .or(planner::resize)
                .or(planner::defragment)
                .orElseGet(Step.Done::new);
    }

    private Optional<Step> finishPrevious() {
        for (var entry : state.pods().entrySet()) {
            Pod pod = entry.getValue();
            if (pod.is(Flag.SEED)) {
                return Optional.of(new Step.SealSeed(entry.getKey()));
            }
            if (!names.contains(entry.getKey()) && !pod.is(Flag.TERMINATING)) {
                return Optional.of(new Step.DeletePod(entry.getKey()));
            }
        }
        for (Member member : state.active()) {
            if (member.healthy()
                    && state.is(member, Flag.GATED)
                    && !state.is(member, Flag.LEAVING)
                    && guard.against(member).isEmpty()) {
                return Optional.of(new Step.OpenGate(member.name()));
            }
        }
        return state.formerClaims().stream()
                .filter(name ->
                        !Objects.requireNonNull(state.claims().get(name)).bound())
                .findFirst()
                .map(Step.DeleteClaim::new);
    }

    /** Reached when every member is a healthy voter, and so has caught up. */
    private Optional<Step> releaseClaim() {
        return state.active().size() < state.size()
                ? Optional.empty()
                : state.formerClaims().stream().findFirst().map(Step.DeleteClaim::new);
    }

    /** A voter with a claim gets new pods on it until its time is up. One that has lost its data is replaced at once. */
    private Optional<Step> repair() {
        for (Member member : state.active()) {
            Pod pod = state.pods().get(member.name());
            boolean claim = state.claims().containsKey(member.name());
            if (pod == null && claim) {
                return Optional.of(new Step.RestartMember(member.name()));
            }
            if (pod != null && claim && !member.healthy() && pod.needsNewPolicy()) {
                return Optional.of(new Step.DeletePod(member.name()));
            }
            boolean failed = pod != null && pod.is(Flag.FAILED) && !pod.is(Flag.TERMINATING);
            boolean keepsFailing = failed
                    && state.is(member, Flag.RESTARTED)
                    && state.timedOut().contains(member.name());
            boolean lost = !claim && (pod == null || !pod.alive());
            if ((lost || keepsFailing || (!failed && state.overdue(member))) && mayRemove(member)) {
                return Optional.of(new Step.RemoveMember(member, Cause.DEAD));
            }
            if (failed && claim) {
                return Optional.of(new Step.DeletePod(member.name()));
            }
        }
        return Optional.empty();
    }

    private Optional<Step> disarm() {
        return rejected().flatMap(it -> state.findings().alarmOf(it.memberId())).map(Step.Disarm::new);
    }

    /** The last rejection, once its member has left. */
    private Optional<Findings.Rejection> rejected() {
        return Optional.of(state.findings().rejection())
                .filter(it -> !it.equals(Findings.Rejection.NONE))
                .filter(it -> state.members().stream().noneMatch(member -> member.id() == it.memberId()));
    }

    private Optional<Step> join() {
        return state.members().stream().filter(Member::pending).findFirst().map(this::join);
    }

    private Step join(Member member) {
        int active = state.active().size();
        boolean needed = active < state.size() || (active == state.size() && state.upgrading());
        Optional<Objection> objection = guard.against(member);
        if (objection.filter(it -> it.response() == Response.REJECT).isPresent() && mayRemove(member)) {
            return new Step.Reject(member, objection.orElseThrow().reason());
        }
        if (!needed || !canJoin(member)) {
            return state.findings().alarmOf(member.id()).isPresent() && mayRemove(member)
                    ? new Step.Reject(member, "")
                    : remove(member, Cause.UNNEEDED);
        }
        if (!state.pods().containsKey(member.name())) {
            return new Step.StartMember(member.name());
        }
        if (member.learner() && member.healthy()) {
            // Beside an even number of voters, any voter makes up for a lost one without raising the quorum.
            boolean restoresRedundancy = active < state.size() && active % 2 == 0;
            return objection.isEmpty() || restoresRedundancy ? new Step.Promote(member) : hold(objection.get());
        }
        if (!state.is(member, Flag.UNSCHEDULABLE)) {
            return awaitJoin(member, "waiting for member " + member.name() + " to join");
        }
        // With one node for each member there is no room for another, so the outdated member has to leave first.
        boolean full = active == state.size() && active >= SHRINK_FIRST_SIZE_MIN && state.overdue(member);
        if (full && state.is(member, Flag.CROWDED_OUT) && awaitHealth().isEmpty()) {
            return obstacle().orElseGet(this::retire);
        }
        return awaitJoin(
                member, "waiting for pod " + member.name() + " to be scheduled; make room for it, or change spec.pod");
    }

    private Step awaitJoin(Member member, String reason) {
        boolean getsRoom = state.is(member, Flag.CROWDED_OUT)
                && state.pods().entrySet().stream()
                        .anyMatch(pod ->
                                !names.contains(pod.getKey()) && !pod.getValue().is(Flag.OVERDUE));
        boolean stuck = state.is(member, Flag.CRASH_LOOP) || (state.overdue(member) && !getsRoom);
        return stuck && state.upgrading() ? new Step.Stop(reason) : new Step.Wait(reason);
    }

    private static Step hold(Objection objection) {
        return objection.response() == Response.WAIT
                ? new Step.Wait(objection.reason())
                : new Step.Stop(objection.reason());
    }

    /** What keeps a rollout from replacing another member. */
    private Optional<Step> obstacle() {
        if (state.upgrading() && state.findings().v2Data() == Findings.V2Data.AT_RISK) {
            return Optional.of(new Step.Stop(RolloutGuard.V2_DATA));
        }
        if (state.upgrading() && state.findings().v2Data() == Findings.V2Data.UNKNOWN) {
            return Optional.of(new Step.Wait(RolloutGuard.V2_UNKNOWN));
        }
        return guard.againstVoters().map(objection -> {
            Member member = objection.member();
            boolean spare = state.active().size() > state.size() && mayRemove(member);
            return objection.response() == Response.REJECT && spare
                    ? moveLeaderFrom(member).orElseGet(() -> new Step.Reject(member, objection.reason()))
                    : hold(objection);
        });
    }

    /** There is no time limit for a member that runs: it may be receiving a large snapshot. */
    private boolean canJoin(Member member) {
        Pod pod = state.pods().get(member.name());
        if (pod == null) {
            return !member.foreign() && !member.started() && !state.claims().containsKey(member.name());
        }
        // etcd refuses to join if --initial-cluster differs from the member list.
        boolean stalePeers =
                !member.started() && !member.healthy() && !pod.peers().equals(names);
        return pod.alive()
                && !stalePeers
                && !pod.is(Flag.OUTDATED)
                && !(pod.is(Flag.CRASHING) && state.overdue(member));
    }

    private Optional<Step> awaitHealth() {
        return state.active().stream()
                .filter(member -> !member.healthy())
                .findFirst()
                .map(member -> new Step.Wait("waiting for member " + member.name()
                        + (state.is(member, Flag.STARTING)
                                ? " to start; it is replaced if that takes longer than spec.startupTimeoutInSecond"
                                : " to become healthy; it is replaced if its pod stays unready for"
                                        + " spec.unhealthyTimeoutInSecond")));
    }

    private Optional<Step> resize() {
        int active = state.active().size();
        if (active == state.size() && !state.upgrading()) {
            return Optional.empty();
        }
        Optional<Step> obstacle = active < state.size() ? Optional.empty() : obstacle();
        Step step = obstacle.orElseGet(active > state.size() ? this::retire : this::add);
        return Optional.of(step instanceof Step.Stop ? defragment().orElse(step) : step);
    }

    /** Another member like a rejected one would stop all writes again. */
    private Step add() {
        return rejected()
                .filter(it -> state.upgrading() && !it.reason().isEmpty())
                .<Step>map(it -> new Step.Stop(it.reason()))
                .orElseGet(() -> new Step.AddMember(state.features().contains(Feature.LEARNERS)));
    }

    /** Outdated members leave first, and the leader last among them. */
    private Step retire() {
        Member member = state.active().stream()
                .min(Comparator.comparing((Member it) -> !state.is(it, Flag.OUTDATED))
                        .thenComparing(Member::leader))
                .orElseThrow();
        return moveLeaderFrom(member)
                .orElseGet(() -> remove(member, state.is(member, Flag.OUTDATED) ? Cause.OUTDATED : Cause.UNNEEDED));
    }

    private Optional<Step> moveLeaderFrom(Member member) {
        if (!member.leader() || !state.features().contains(Feature.LEADER_TRANSFER)) {
            return Optional.empty();
        }
        return state.active().stream()
                .filter(other -> !other.leader() && other.healthy())
                .min(Comparator.comparing(other -> state.is(other, Flag.OUTDATED)))
                .map(Step.MoveLeader::new);
    }

    private Step remove(Member member, Cause cause) {
        return mayRemove(member)
                ? new Step.RemoveMember(member, cause)
                : new Step.Wait("too few members are healthy to remove member " + member.name()
                        + "; bring the others back first");
    }

    private boolean mayRemove(Member member) {
        List<Member> others =
                state.voters().stream().filter(other -> !other.equals(member)).toList();
        return others.stream().filter(Member::healthy).count() >= ClusterState.majority(others.size());
    }

    /** The longest due goes first, so that a short interval starves no member. etcd serves nothing meanwhile. */
    private Optional<Step> defragment() {
        return state.active().stream()
                .filter(member -> !due(member).equals(Instant.MAX))
                .min(Comparator.comparing(this::due).thenComparing(Member::leader))
                .map(member -> moveLeaderFrom(member).orElseGet(() -> new Step.Defragment(member.name())));
    }

    private Instant due(Member member) {
        Pod pod = state.pods().get(member.name());
        return pod == null ? Instant.MAX : Objects.requireNonNullElse(pod.defragmentationDue(), Instant.MAX);
    }
}
