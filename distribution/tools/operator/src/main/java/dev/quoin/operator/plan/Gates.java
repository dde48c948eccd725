package dev.quoin.operator.plan;

import dev.quoin.operator.plan.ClusterState.Flag;
import dev.quoin.operator.plan.ClusterState.Member;
import dev.quoin.operator.plan.ClusterState.Pod;
import java.util.Optional;

/** The changes of readiness gates that have to come before a planned step. {@link Planner} opens those of new voters. */
record Gates(ClusterState state) {
    Optional<Step> before(Step planned) {
        return openAtStart().or(() -> reopen(planned)).or(() -> drain(planned));
    }

    /** The first member and one that restarts have a gate only to leave by. Their clients must not wait for the operator. */
    private Optional<Step> openAtStart() {
        return state.pods().entrySet().stream()
                .filter(entry -> {
                    Pod pod = entry.getValue();
                    return pod.alive()
                            && pod.is(Flag.GATED)
                            && !pod.is(Flag.LEAVING)
                            && (pod.is(Flag.SEED) || pod.is(Flag.RESTARTED))
                            && state.members().stream()
                                    .noneMatch(it -> it.learner() && it.name().equals(entry.getKey()));
                })
                .findFirst()
                .map(entry -> new Step.OpenGate(entry.getKey()));
    }

    /** A member whose removal is no longer the next step serves again. Without a quorum it may have been removed already. */
    private Optional<Step> reopen(Step planned) {
        return state.active().stream()
                .filter(member ->
                        state.quorum() && state.is(member, Flag.LEAVING) && !state.is(member, Flag.TERMINATING))
                .filter(member -> !(planned instanceof Step.RemoveMember removal
                        && removal.member().equals(member)))
                .findFirst()
                .map(member -> new Step.OpenGate(member.name()));
    }

    private Optional<Step> drain(Step planned) {
        if (!(planned instanceof Step.RemoveMember removal) || removal.cause() == Step.Cause.DEAD) {
            return Optional.empty();
        }
        Member member = removal.member();
        if (state.is(member, Flag.GATE_OPEN) && state.is(member, Flag.READY)) {
            return Optional.of(new Step.CloseGate(member.name()));
        }
        return state.is(member, Flag.LEAVING) && !state.is(member, Flag.DRAINED)
                ? Optional.of(new Step.Wait("waiting for member " + member.name() + " to leave the client Service"))
                : Optional.empty();
    }
}
