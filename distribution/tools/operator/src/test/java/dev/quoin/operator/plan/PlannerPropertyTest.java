package dev.quoin.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Seeds;
import dev.quoin.operator.plan.ClusterState.Feature;
import dev.quoin.operator.plan.ClusterState.Flag;
import dev.quoin.operator.plan.SimulatedCluster.Calls;
import dev.quoin.operator.plan.SimulatedCluster.Execution;
import dev.quoin.operator.plan.SimulatedDefects.Defect;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Seeded histories of spec changes, faults, slow starts, members that cannot start or serve, outages with late nodes, refusals and restarts of
 * the operator. {@link SimulatedCluster} checks each step; once the faults end and the spec is corrected,
 * the cluster must reach its spec unless a majority has lost its data.
 */
final class PlannerPropertyTest {
    private static final int SEEDS = 400;
    private static final int CHAOS_PASSES = 200;
    private static final int CALM_PASSES_MAX = 2000;
    private static final Set<Feature> MODERN = Set.of(Feature.LEADER_TRANSFER, Feature.LEARNERS);
    private static final List<Set<Feature>> VERSIONS =
            List.of(MODERN, MODERN, Set.of(Feature.LEADER_TRANSFER), Set.of());

    private final Set<String> stepKindsSeen = new TreeSet<>();

    @Test
    void keepsQuorumAndDataAndConvergesAfterAnyFaultsAndKills() {
        int histories = 0;
        int converged = 0;
        for (long seed : Seeds.timed(SEEDS).fixedByDefault().after(45121048883323L, 41841121113260L, 53752465131745L)) {
            histories++;
            try {
                converged += runHistory(new Random(seed * 0x9E3779B97F4A7C15L)) ? 1 : 0;
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("-Dseed=" + seed + ": " + e.getMessage(), e);
            }
        }
        if (Seeds.given().isEmpty()) {
            assertThat(converged).isGreaterThan(histories / 2);
            assertThat(stepKindsSeen).hasSameSizeAs(Step.class.getPermittedSubclasses());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, -2})
    void aPodThatCannotStartOrFitsNoNodeCostsNoVoter(int spec) {
        SimulatedCluster cluster = running(3);
        Set<String> before = Set.copyOf(cluster.members.keySet());
        cluster.spec = spec;
        for (int i = 0; i < CHAOS_PASSES; i++) {
            pass(cluster);
        }
        assertThat(cluster.members).hasSize(4).containsKeys(before.toArray(String[]::new));

        cluster.spec = 0;
        assertConverges(cluster);
        assertThat(cluster.members.keySet()).isEqualTo(before);
    }

    @ParameterizedTest
    @EnumSource
    void aSpecWhoseMembersCannotServeCostsNoVoterAndTheOldOneBringsTheClusterBack(Defect defect) {
        SimulatedCluster cluster = running(3);
        List<String> before = cluster.voters();
        cluster.specs.defects.put(++cluster.spec, defect);
        assertStops(cluster);
        assertThat(cluster.voters()).isEqualTo(before);
        assertThat(cluster.specs.alarms).isEmpty();

        cluster.spec = 0;
        assertConverges(cluster);
        assertThat(cluster.voters()).isEqualTo(before);
    }

    @ParameterizedTest
    @EnumSource
    void aClusterThatHasADefectAlreadyReplacesDeadMembersAndIsRolledOut(Defect defect) {
        SimulatedCluster cluster = running(3);
        cluster.specs.defects.put(0, defect);
        assertReplacesADeadMember(cluster);
        cluster.spec++;
        assertConverges(cluster);
    }

    @Test
    void aStoppedRolloutReplacesADeadMemberByOneThatGetsNoClients() {
        SimulatedCluster cluster = running(3);
        cluster.specs.defects.put(++cluster.spec, Defect.SMALL_HEAP);
        assertStops(cluster);
        assertReplacesADeadMember(cluster);
        assertStops(cluster);
        assertThat(cluster.pods.values())
                .filteredOn(pod -> pod.spec == 1)
                .singleElement()
                .matches(pod -> pod.flags.contains(Flag.GATED));
        cluster.spec = 0;
        assertConverges(cluster);
    }

    private void assertReplacesADeadMember(SimulatedCluster cluster) {
        String dead = cluster.voters().get(0);
        cluster.pods.get(dead).hung = true;
        for (int i = 0; i < CHAOS_PASSES; i++) {
            pass(cluster);
        }
        assertThat(cluster.voters()).hasSize(3).doesNotContain(dead);
    }

    private void assertStops(SimulatedCluster cluster) {
        for (int i = 0; i < CHAOS_PASSES; i++) {
            pass(cluster);
        }
        assertThat(pass(cluster)).isInstanceOf(Step.Stop.class);
    }

    @Test
    void upgradesWithoutASpareNode() {
        SimulatedCluster cluster = running(3);
        cluster.nodes = 3;
        cluster.spec++;
        assertConverges(cluster);
    }

    @Test
    void restartsAllMembersOnTheirClaims() {
        SimulatedCluster cluster = running(3);
        long committed = cluster.committed;
        cluster.pods.clear();
        assertConverges(cluster);
        assertThat(cluster.committed).isGreaterThan(committed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "certificates", "node selector"})
    void aCorrectedSpecReachesAllMembersWhenNoneCanStart(String wrong) {
        SimulatedCluster cluster = running(3);
        switch (wrong) {
            case "memory" -> outgrowMemory(cluster, 1);
            case "certificates" -> cluster.validCertificates = 1;
            default -> {
                cluster.spec = -2;
                cluster.pods.clear();
            }
        }
        for (int i = 0; i < CHAOS_PASSES; i++) {
            pass(cluster);
        }
        assertThat(cluster.quorum()).isFalse();
        cluster.spec = 1;
        assertConverges(cluster);
    }

    @ParameterizedTest
    @CsvSource({"3, true", "1000000, false"})
    void waitsForASlowStartButNotForEver(int timeouts, boolean kept) {
        SimulatedCluster cluster = running(3);
        String drained = cluster.members.keySet().iterator().next();
        cluster.loadTime = timeouts * SimulatedCluster.TIMEOUT;
        cluster.end(drained, Flag.TERMINATING);
        for (int i = 0; i < 2 * SimulatedCluster.TIMEOUT; i++) {
            pass(cluster);
        }
        cluster.loadTime = 0;
        assertConverges(cluster);
        assertThat(cluster.members.containsKey(drained)).isEqualTo(kept);
    }

    private SimulatedCluster running(int size) {
        SimulatedCluster cluster = new SimulatedCluster(new Random(1), MODERN);
        cluster.size = size;
        cluster.volumes = true;
        assertConverges(cluster);
        return cluster;
    }

    /** Runs one random history, and returns whether the cluster has converged; it cannot if a majority has lost its data. */
    private boolean runHistory(Random random) {
        SimulatedCluster cluster = new SimulatedCluster(random, VERSIONS.get(random.nextInt(VERSIONS.size())));
        cluster.size = 1 + random.nextInt(5);
        cluster.volumes = random.nextInt(3) > 0;
        cluster.loadTime = random.nextInt(3) > 0 ? 0 : random.nextInt(3 * SimulatedCluster.TIMEOUT);
        int calm = 5 + random.nextInt(40);
        for (int i = 0; i < CHAOS_PASSES; i++) {
            if (random.nextInt(calm) == 0) {
                disturb(cluster, i + 1);
            }
            if (random.nextInt(20) == 0) {
                // The API server or etcd refuses the step.
                cluster.tick();
                Planner.next(cluster.observe());
            } else {
                Calls calls = random.nextInt(8) == 0 ? Calls.SOME_TIME_OUT : Calls.ALL_ANSWERED;
                Execution execution = random.nextInt(4) == 0 ? Execution.OPERATOR_KILLED : Execution.COMPLETE;
                pass(cluster, calls, execution);
            }
        }
        cluster.quota = Integer.MAX_VALUE;
        cluster.pods.values().forEach(pod -> pod.returnsAt = 0);
        cluster.spec = Math.max(Math.abs(cluster.spec), Math.max(cluster.enoughMemory, cluster.validCertificates));
        if (!cluster.specs.defects.isEmpty()) {
            cluster.spec = CHAOS_PASSES + 1;
        }
        cluster.pods.values().forEach(pod -> pod.hung = false);
        if (cluster.bootstrapped && !cluster.majorityHasData()) {
            for (int i = 0; i < CHAOS_PASSES; i++) {
                pass(cluster);
            }
            return false;
        }
        assertConverges(cluster);
        return true;
    }

    private static void disturb(SimulatedCluster cluster, int generation) {
        Random random = cluster.random;
        List<String> pods = List.copyOf(cluster.pods.keySet());
        String victim = pods.isEmpty() ? "" : pods.get(random.nextInt(pods.size()));
        switch (random.nextInt(pods.isEmpty() ? 4 : 16)) {
            case 0 -> cluster.size = 1 + random.nextInt(7);
            case 1 -> cluster.spec = generation;
            case 2 -> cluster.spec = -generation;
            case 3 -> cluster.volumes ^= cluster.bootstrapped && random.nextInt(4) == 0;
            case 4 -> cluster.end(victim, Flag.FAILED);
            case 5 -> cluster.end(victim, Flag.TERMINATING);
            case 6 -> cluster.pods.remove(victim);
            case 7 -> cluster.pods.get(victim).hung ^= true;
            case 8 -> cluster.timer = new UnhealthyTimer();
            case 9 -> cluster.quota = cluster.claims.size() + random.nextInt(3);
            case 10, 11 -> outage(cluster);
            case 12 -> {
                if (random.nextBoolean()) {
                    outgrowMemory(cluster, generation);
                } else {
                    cluster.validCertificates = generation;
                }
            }
            case 14, 15 -> {
                cluster.spec = generation;
                List<Defect> defects = List.of(Defect.values());
                cluster.specs.defects.put(generation, defects.get(random.nextInt(defects.size())));
            }
            default -> cluster.pods.values().forEach(pod -> pod.due = true);
        }
    }

    private static void outgrowMemory(SimulatedCluster cluster, int generation) {
        cluster.enoughMemory = generation;
        cluster.pods.values().forEach(pod -> pod.running = false);
    }

    /** All nodes go down for longer than the timeout, and return one by one. The operator may see none of it. */
    private static void outage(SimulatedCluster cluster) {
        int length = 2 * SimulatedCluster.TIMEOUT;
        cluster.pods.values().forEach(pod -> pod.returnsAt = cluster.time + length + cluster.random.nextInt(length));
        int unobserved = cluster.random.nextInt(2 * length);
        for (int i = 0; i < unobserved; i++) {
            cluster.tick();
        }
    }

    /** Runs one pass of the operator without faults, and returns its step. */
    private Step pass(SimulatedCluster cluster) {
        return pass(cluster, Calls.ALL_ANSWERED, Execution.COMPLETE);
    }

    private Step pass(SimulatedCluster cluster, Calls calls, Execution execution) {
        cluster.tick();
        Step step = Planner.next(cluster.observe(calls));
        stepKindsSeen.add(step.getClass().getSimpleName());
        cluster.apply(step, execution);
        return step;
    }

    private void assertConverges(SimulatedCluster cluster) {
        Step step = pass(cluster);
        for (int i = 0; i < CALM_PASSES_MAX && !(step instanceof Step.Done); i++) {
            step = pass(cluster);
        }
        ClusterState state = cluster.observe();
        assertThat(step).as("the step for %s", state).isEqualTo(new Step.Done());
        assertThat(Readiness.of(state).reason()).isEqualTo(cluster.specs.alarms.isEmpty() ? "Ready" : "Alarm");
        assertThat(state.members()).hasSize(cluster.size).allSatisfy(member -> {
            assertThat(member.healthy() && !member.pending()).isTrue();
            assertThat(cluster.pods.get(member.name()))
                    .matches(pod -> pod.spec == cluster.spec
                            && pod.policy == cluster.spec
                            && !pod.due
                            && !pod.flags.contains(Flag.GATED));
        });
        assertThat(cluster.members.keySet()).containsAll(cluster.claims.keySet());
    }
}
