package dev.quoin.deploy.rollout;

import static dev.quoin.deploy.rollout.RolloutSimulationTest.FIRST;
import static dev.quoin.deploy.rollout.RolloutSimulationTest.FOR_LONG;
import static dev.quoin.deploy.rollout.RolloutSimulationTest.SECOND;
import static dev.quoin.deploy.rollout.RolloutSimulationTest.atFirst;
import static dev.quoin.deploy.rollout.RolloutSimulationTest.requireEnd;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.plan.Rollout;
import dev.quoin.itests.support.Seeded;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** What a plugin can do to a member in its turn, on three members and on five. */
final class BadPluginSimulationTest {
    private static final List<Integer> SIZES = List.of(3, 5);

    private enum Fault {
        FAILS_ON_REQUESTS("it fails on a request"),
        HANGS("a thread hangs"),
        DIES_AND_RESTARTS("its process exited while it was applying the deployment"),
        DIES("it stopped answering in its turn"),
        DIES_AND_IS_REMOVED("it was removed from the cluster in its turn");

        final String cause;

        Fault(String cause) {
            this.cause = cause;
        }

        void strike(SimulatedMember member) throws DeployException {
            member.stuck = this == HANGS ? cause : "";
            if (this == FAILS_ON_REQUESTS || this == HANGS) {
                throw new DeployException(cause);
            }
            member.downMillis = this == DIES_AND_RESTARTS ? -1 : FOR_LONG;
            throw new SimulatedMember.Crash();
        }
    }

    @Seeded(count = 2)
    void aBadPluginCostsOneMember(long seed) {
        for (int size : SIZES) {
            for (Fault fault : Fault.values()) {
                costsOneMember(atFirst(seed, size), fault);
            }
        }
    }

    private static void costsOneMember(SimulatedCluster cluster, Fault fault) {
        int spared = cluster.random.nextInt(cluster.members.size());
        List<SimulatedMember> struck = new ArrayList<>();
        cluster.members.forEach(member -> member.inTrial = () -> {
            if (cluster.begun.size() > spared) {
                struck.add(member);
                fault.strike(member);
            }
        });
        cluster.publish(SECOND, FIRST);
        cluster.runUntil(() -> !struck.isEmpty());
        SimulatedMember victim = struck.get(0);
        if (fault == Fault.DIES_AND_IS_REMOVED) {
            cluster.members.remove(victim);
        }
        cluster.run(120_000);

        assertThat(struck).as("%s", fault).hasSize(1);
        assertThat(cluster.members).filteredOn(member -> member != victim).allSatisfy(member -> {
            assertThat(member.get().failure()).startsWith(victim.id + ": " + fault.cause);
            requireFirstFilter(member);
        });
        victim.stop(0);
        requireEnd(cluster, FIRST.withEngine("xodus"), Outcome.FAILED);
    }

    @Seeded(count = 2)
    void aMemberThatFailsDuringTheLastTurnFailsTheRollout(long seed) {
        for (int size : SIZES) {
            Map<String, Consumer<SimulatedMember>> faults = new TreeMap<>();
            faults.put(
                    "it fails on a request", member -> member.afterTurn = () -> Fault.FAILS_ON_REQUESTS.strike(member));
            faults.put("a component has failed", member -> member.failsCheck = true);
            faults.put("it restarted after its turn", member -> member.stop(0));
            faults.put("it stopped answering after its turn", member -> member.stop(FOR_LONG));
            faults.forEach((cause, fault) -> {
                SimulatedCluster cluster = atFirst(seed, size);
                cluster.publish(SECOND, FIRST);
                // Each member pauses after its switch of engines, so the last one is still in its turn.
                cluster.members.forEach(member -> member.inTrial = () -> member.restartAt = cluster.now + 1);
                cluster.runUntil(() -> cluster.members.stream()
                        .allMatch(member -> member.inventory.engine().equals("mvstore")));
                SimulatedMember victim = cluster.members.stream()
                        .filter(member -> member.id.equals(cluster.begun.get(0)))
                        .findFirst()
                        .orElseThrow();
                assertThat(victim.process.progress().onTrial())
                        .as("whether the rollout is still open")
                        .isTrue();
                fault.accept(victim);
                cluster.run(120_000);

                victim.restartAt = 0;
                requireEnd(cluster, FIRST.withEngine("xodus"), Outcome.FAILED);
                assertThat(cluster.any().get().failure()).startsWith(victim.id + ": " + cause);
            });
        }
    }

    @Seeded(count = 2)
    void aFailureAtTheLastMomentIsNeverOverruled(long seed) {
        for (int millis = 0; millis < 6_000; millis += 300) {
            SimulatedCluster cluster = atFirst(seed, 3);
            cluster.publish(SECOND, FIRST);
            cluster.runUntil(() -> cluster.begun.size() == 3);
            cluster.run(millis);
            List<SimulatedMember> struck = new ArrayList<>();
            SimulatedMember victim = cluster.any();
            victim.afterTurn = () -> {
                struck.add(victim);
                Fault.FAILS_ON_REQUESTS.strike(victim);
            };
            cluster.settle();
            requireEnd(
                    cluster, struck.isEmpty() ? SECOND : FIRST, struck.isEmpty() ? Outcome.COMPLETE : Outcome.FAILED);
        }
    }

    private static void requireFirstFilter(SimulatedMember member) {
        assertThat(member.gate).isEmpty();
        assertThat(member.inventory.bundles().get("filter").sha256())
                .isEqualTo(FIRST.bundles().get(0).sha256());
        assertThat(member.inventory.bundles()).doesNotContainKey("new");
        assertThat(member.configurations).containsAllEntriesOf(FIRST.configurations());
    }

    private static SimulatedCluster atSecond(long seed, int size) {
        SimulatedCluster cluster = atFirst(seed, size);
        cluster.publish(SECOND, FIRST);
        requireEnd(cluster, SECOND, Outcome.COMPLETE);
        return cluster;
    }

    @Seeded(count = 2)
    void aRollbackWithABareQuorumHoldsBackOnlyTheStepThatRestartsAMember(long seed) {
        for (int size : SIZES) {
            SimulatedCluster cluster = atSecond(seed, size);
            List<SimulatedMember> down = cluster.members.subList(0, size / 2);
            down.forEach(member -> member.stop(FOR_LONG));
            cluster.publish(Deployment.Purpose.ROLLBACK, FIRST, SECOND);
            cluster.run(120_000);
            assertThat(cluster.members.subList(size / 2, size)).allSatisfy(member -> {
                requireFirstFilter(member);
                assertThat(member.inventory
                                .bundles()
                                .get(SimulatedMember.SERVER)
                                .isOriginal())
                        .isFalse();
            });
            down.forEach(member -> member.restartAt = 0);
            requireEnd(cluster, FIRST, Outcome.COMPLETE);
        }
    }

    @Seeded(count = 2, regressions = 202189367700001L)
    void aRollbackOfAPluginThatDoesNotSurviveItsStopKeepsTheQuorumAndCostsOneRestartEach(long seed) {
        for (int size : SIZES) {
            for (Fault fault : List.of(Fault.DIES, Fault.HANGS)) {
                SimulatedCluster cluster = atSecond(seed, size);
                List<SimulatedMember> struck = new ArrayList<>();
                cluster.members.forEach(member -> member.atStop = () -> {
                    struck.add(member);
                    fault.strike(member);
                });
                cluster.publish(Deployment.Purpose.ROLLBACK, FIRST, SECOND);
                for (int restarts = 0; restarts < size; restarts++) {
                    cluster.run(100_000);
                    assertThat(struck.size() - restarts)
                            .as("the members that are lost to %s", fault)
                            .isBetween(1, size / 2);
                    struck.get(restarts).stop(0);
                }
                requireEnd(cluster, FIRST, Outcome.COMPLETE);
                assertThat(struck).doesNotHaveDuplicates();
            }
        }
    }

    @Seeded(count = 2)
    void aRollbackIsUndoneOnlyIfMostMembersFailAtIt(long seed) {
        for (int size : SIZES) {
            SimulatedCluster cluster = atSecond(seed, size);
            cluster.members.subList(0, size / 2).forEach(member -> member.failsCheck = true);
            cluster.publish(Deployment.Purpose.ROLLBACK, FIRST, SECOND);
            cluster.run(300_000);
            cluster.members.subList(size / 2, size).forEach(BadPluginSimulationTest::requireFirstFilter);
            cluster.members.forEach(member -> member.failsCheck = false);
            requireEnd(cluster, FIRST, Outcome.COMPLETE);

            SimulatedCluster unable = atSecond(seed, size);
            unable.members.forEach(member -> member.failsCheck = true);
            unable.publish(Deployment.Purpose.ROLLBACK, FIRST, SECOND);
            requireEnd(unable, SECOND, Outcome.FAILED);
        }
    }

    @Seeded(count = 2)
    void aRollbackEndsATrial(long seed) {
        SimulatedCluster cluster = atFirst(seed, 3);
        SimulatedMember member = cluster.any();
        member.inTrial = () -> {
            cluster.publish(Deployment.Purpose.ROLLBACK, FIRST, FIRST);
            cluster.runUntil(member.abandoned);
            throw new DeployException("abandoned");
        };
        cluster.publish(SECOND, FIRST);
        requireEnd(cluster, FIRST, Outcome.COMPLETE);
    }

    @Seeded(count = 2)
    void theMembersRestoreTheKeyWithItsOutcome(long seed) {
        SimulatedCluster cluster = atFirst(seed, 3);
        String first = cluster.document;
        cluster.any().failsCheck = true;
        cluster.publish(SECOND, FIRST);
        requireEnd(cluster, FIRST, Outcome.FAILED);
        String second = cluster.document;
        for (String spoiled : List.of("", "{", first)) {
            cluster.document = spoiled;
            cluster.write(Rollout.NONE);
            cluster.runUntil(() -> cluster.document.equals(second));
            assertThat(cluster.rollout.outcome()).isEqualTo(Outcome.FAILED);
        }
    }
}
