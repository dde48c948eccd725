package dev.quoin.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.operator.plan.MemberChecks.Limit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The specs of a {@link SimulatedCluster} whose members run but cannot serve, and what rollouts and the status owe it. */
final class SimulatedDefects {
    /** What is wrong with the members of a spec. */
    enum Defect {
        SMALL_HEAP,
        SMALL_QUOTA,
        MISSING_FILTER
    }

    /** By the generation of the policy. */
    final Map<Integer, Defect> defects = new HashMap<>();

    /** The members that have raised NOSPACE. As in etcd, an alarm outlasts its member. */
    final Set<String> alarms = new TreeSet<>();

    private final SimulatedCluster cluster;
    private Findings.Rejection rejection = Findings.Rejection.NONE;
    private int rejectedSpec;

    SimulatedDefects(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    private Optional<Defect> defect(String member) {
        return Optional.ofNullable(cluster.pods.get(member)).map(pod -> defects.get(pod.policy));
    }

    /** A member applies a write, which a learner does too. */
    void applyWrite(String member) {
        if (alarms.isEmpty() && defect(member).equals(Optional.of(Defect.SMALL_QUOTA))) {
            alarms.add(member);
        }
    }

    Findings findings(List<String> answering) {
        Map<String, MemberChecks> checks = new HashMap<>();
        answering.forEach(name ->
                checks.put(name, defect(name).map(SimulatedDefects::checks).orElse(MemberChecks.PASSED)));
        return new Findings(
                checks,
                alarms.stream()
                        .map(name -> new Findings.Alarm(name.hashCode(), "NOSPACE"))
                        .toList(),
                new Findings.Rejection(rejection.memberId(), rejectedSpec == cluster.spec ? rejection.reason() : ""),
                Findings.V2Data.SAFE,
                false);
    }

    private static MemberChecks checks(Defect defect) {
        return switch (defect) {
            case SMALL_HEAP -> new MemberChecks(Map.of(), Map.of(Limit.HEAP, 1.5));
            case SMALL_QUOTA -> new MemberChecks(Map.of(), Map.of(Limit.QUOTA, 1.5));
            case MISSING_FILTER -> new MemberChecks(Map.of("request_filters", "missing"), Map.of());
        };
    }

    /** Checks a step before it takes effect, and executes those that concern alarms. */
    void apply(Step step, boolean killed) {
        if (step instanceof Step.Reject reject) {
            rejection = new Findings.Rejection(reject.member().id(), reject.reason());
            rejectedSpec = cluster.spec;
            if (!killed) {
                cluster.apply(
                        new Step.RemoveMember(reject.member(), Step.Cause.UNNEEDED),
                        SimulatedCluster.Execution.COMPLETE);
            }
        } else if (step instanceof Step.Disarm disarm) {
            assertThat(cluster.members.keySet())
                    .noneMatch(name -> name.hashCode() == disarm.alarm().memberId());
            alarms.removeIf(name -> name.hashCode() == disarm.alarm().memberId());
        } else if (step instanceof Step.RemoveMember remove
                && remove.cause() == Step.Cause.OUTDATED
                && cluster.pods.get(remove.member().name()).flags.contains(ClusterState.Flag.LEAVING)
                && defect(remove.member().name()).isEmpty()) {
            assertThat(cluster.voters().stream().filter(name -> current(name) && cluster.members.get(name).started))
                    .as("the successors when a member that serves is retired")
                    .allMatch(this::serves);
        }
        if (step instanceof Step.RemoveMember remove && remove.cause() == Step.Cause.OUTDATED) {
            assertThat(cluster.pods.get(remove.member().name()).flags)
                    .as("the pod of a retired member gets no new connections")
                    .contains(ClusterState.Flag.GATED)
                    .matches(it -> it.contains(ClusterState.Flag.DRAINED) || !it.contains(ClusterState.Flag.LEAVING));
        }
    }

    /** Ready is never true of a cluster that differs from its spec or refuses requests. */
    void checkStatus(ClusterState state) {
        if (Readiness.of(state).ready()) {
            assertThat(alarms).as("alarms of a ready cluster").isEmpty();
            assertThat(cluster.members.keySet())
                    .as("members of a ready cluster")
                    .hasSize(cluster.size)
                    .allMatch(name -> current(name)
                            && reachable(name)
                            && !defect(name).equals(Optional.of(Defect.MISSING_FILTER)));
        }
    }

    private boolean current(String member) {
        SimulatedCluster.Pod pod = cluster.pods.get(member);
        return pod != null && pod.spec == cluster.spec && pod.policy == cluster.spec;
    }

    private boolean reachable(String member) {
        return cluster.up(member) && !cluster.pods.get(member).flags.contains(ClusterState.Flag.GATED);
    }

    private boolean serves(String member) {
        return reachable(member) && defect(member).isEmpty();
    }
}
