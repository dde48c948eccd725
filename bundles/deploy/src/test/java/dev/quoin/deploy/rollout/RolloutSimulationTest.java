package dev.quoin.deploy.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.ClusterReport;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Json;
import dev.quoin.deploy.format.Outcome;
import dev.quoin.deploy.format.Peer;
import dev.quoin.deploy.format.Setting;
import dev.quoin.deploy.format.Sha256;
import dev.quoin.deploy.format.SignedDeployment;
import dev.quoin.deploy.plan.Change;
import dev.quoin.deploy.plan.Rollout;
import dev.quoin.itests.support.Seeded;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class RolloutSimulationTest {
    static final long FOR_LONG = 10_000_000;
    static final Content FIRST = new Content(
            List.of(jar("filter", 1), jar("old", 1)),
            Map.of("filter", setting("a"), "old", setting("a")),
            List.of("filter", "old"),
            "");
    static final Content SECOND = new Content(
            List.of(
                    jar("filter", 2),
                    jar("new", 1),
                    jar(SimulatedMember.SERVER, 2).replacing(List.of(SimulatedMember.ORIGINAL))),
            Map.of("filter", setting("b"), "new", setting("b")),
            List.of("filter", "new"),
            "mvstore");
    private static final List<Change.Kind> KINDS =
            List.of(Change.Kind.INSTALL, Change.Kind.UPDATE, Change.Kind.SWITCH, Change.Kind.UNINSTALL);

    private static Artifact jar(String name, int version) {
        return new Artifact(name, version + ".0.0", Sha256.of(name + version), 1, List.of());
    }

    private static Map<String, Setting> setting(String value) {
        return Map.of("rule", new Setting(Setting.Kind.TEXT, List.of(value)));
    }

    static SimulatedCluster atFirst(long seed, int size) {
        SimulatedCluster cluster = new SimulatedCluster(seed, size);
        cluster.settle();
        cluster.publish(FIRST, Content.EMPTY);
        requireEnd(cluster, FIRST, Outcome.COMPLETE);
        return cluster;
    }

    static void requireEnd(SimulatedCluster cluster, Content content, Outcome outcome) {
        cluster.settle();
        cluster.promised = content;
        cluster.run(1_000);
        assertThat(cluster.members)
                .filteredOn(member -> member.gate.isEmpty())
                .allMatch(member -> member.runs(content) && member.get().outcome() == outcome);
    }

    /** Repeats a scenario, each time with a crash one step later, until it ends without one. */
    private static void crashAtEveryStep(long seed, Consumer<SimulatedCluster> scenario) {
        for (int step = 0; ; step++) {
            SimulatedCluster cluster = atFirst(seed, 1 + Math.floorMod(seed + 2, 5));
            cluster.untilCrash = step;
            try {
                scenario.accept(cluster);
            } catch (AssertionError e) {
                throw new AssertionError("with a crash at step " + step + ": " + e.getMessage(), e);
            }
            if (cluster.untilCrash >= 0) {
                assertThat(step).isGreaterThan(5);
                return;
            }
        }
    }

    @Seeded(count = 1)
    void aRolloutEndsWellWhereverAMemberCrashes(long seed) {
        crashAtEveryStep(seed, cluster -> {
            cluster.publish(SECOND, FIRST);
            cluster.settle();
            LocalState end = cluster.any().get();
            Content reached = end.outcome() == Outcome.FAILED ? FIRST : SECOND;
            assertThat(end.failure()).matches("|m.: (its process exited while|it restarted after its turn).*");
            requireEnd(cluster, reached, end.outcome());
            cluster.add("joiner").learner = cluster.random.nextBoolean();
            requireEnd(cluster, reached, end.outcome());
        });
        crashAtEveryStep(seed, cluster -> {
            SimulatedMember odd = cluster.any();
            odd.failing = KINDS.get(cluster.random.nextInt(KINDS.size()));
            odd.dies = cluster.random.nextBoolean();
            cluster.publish(SECOND, FIRST);
            requireEnd(cluster, FIRST.withEngine("xodus"), Outcome.FAILED);
            assertThat(cluster.any().get().failure())
                    .containsAnyOf(odd.id + ": ", "its process exited while", "it restarted after its turn");
        });
    }

    @Seeded
    void unsignedWritesChangeNothing(long seed) {
        SimulatedCluster cluster = atFirst(seed, 3);
        List<String> forgeries = List.of(
                "",
                "{",
                cluster.document,
                forgery("c", Deployment.Purpose.APPLY, "foreign"),
                forgery("other", Deployment.Purpose.APPLY, SimulatedCluster.SIGNATURE),
                forgery("c", Deployment.Purpose.CHECK, SimulatedCluster.SIGNATURE));
        cluster.publish(SECOND, FIRST);
        cluster.runUntil(() -> cluster.members.get(0).process.progress().serial() == 2);
        for (int round = 0; round < 30; round++) {
            cluster.document = forgeries.get(cluster.random.nextInt(forgeries.size()));
            cluster.write(new Rollout(
                    cluster.members.get(0).get().signed().digest(),
                    List.of(Outcome.values()).get(cluster.random.nextInt(3)),
                    cluster.any().id));
            cluster.run(1_000);
        }
        requireEnd(cluster, SECOND, Outcome.COMPLETE);
        cluster.add("joiner");
        cluster.any().stop(0);
        requireEnd(cluster, SECOND, Outcome.COMPLETE);
    }

    private static String forgery(String cluster, Deployment.Purpose purpose, String signature) {
        return Json.write(new SignedDeployment(
                Json.write(new Deployment(
                        Deployment.FORMAT, purpose, cluster, 9, Content.EMPTY, Content.EMPTY, "", List.of())),
                signature));
    }

    @Test
    void theLeaderChangesLastEvenIfTheTurnCannotBeWrittenForLackOfSpace() {
        for (int seed = 0; seed < 8; seed++) {
            SimulatedCluster cluster = atFirst(seed, 3);
            cluster.add("z").learner = true;
            cluster.settle();
            cluster.publish(SECOND, FIRST);
            cluster.outOfSpace = seed % 2 == 0;
            requireEnd(cluster, SECOND, Outcome.COMPLETE);
            assertThat(cluster.begun).hasSize(4).startsWith("z").endsWith(cluster.leader());
        }
    }

    @Test
    void membersChangeOnlyWhileTheOthersAreAQuorumAndOneThatWasDownCatchesUp() {
        for (int size : List.of(3, 5)) {
            SimulatedCluster cluster = atFirst(1, size);
            SimulatedMember down = cluster.any();
            cluster.publish(SECOND, FIRST);
            down.stop(FOR_LONG);
            cluster.run(120_000);
            assertThat(cluster.begun).hasSize(size == 3 ? 0 : 4);
            assertThat(cluster.members)
                    .filteredOn(member -> member.gate.isEmpty())
                    .hasSize(size - 1);
            cluster.promised = size == 3 ? null : SECOND;
            down.restartAt = 0;
            requireEnd(cluster, SECOND, Outcome.COMPLETE);
        }
    }

    @Test
    void aNewMemberThatFailsHoldsItsClientsAndLeavesTheOthersAlone() {
        SimulatedCluster cluster = atFirst(1, 3);
        SimulatedMember joiner = cluster.add("joiner");
        joiner.failing = Change.Kind.INSTALL;
        cluster.runUntil(() -> joiner.gate.contains("its change has failed"));
        cluster.run(30_000);
        assertThat(cluster.members).filteredOn(member -> member.gate.isEmpty()).hasSize(3);
        joiner.failing = null;
        requireEnd(cluster, FIRST, Outcome.COMPLETE);
    }

    @Test
    void aMemberThatJoinsDuringARolloutCannotFailIt() {
        SimulatedCluster cluster = atFirst(1, 3);
        cluster.publish(SECOND, FIRST);
        SimulatedMember joiner = cluster.add("joiner");
        joiner.failing = Change.Kind.INSTALL;
        cluster.run(120_000);
        assertThat(joiner.gate).contains("its change has failed").doesNotContain("it does not work here");
        joiner.failing = null;
        requireEnd(cluster, SECOND, Outcome.COMPLETE);
    }

    @Test
    void aFailureReturnsToAJarThatWasInstalledLocally() {
        SimulatedCluster cluster = new SimulatedCluster(1, 3);
        List<Artifact> local = List.of(jar("filter", 7));
        cluster.members.forEach(
                member -> member.inventory = member.inventory.after(new Change(Change.Kind.INSTALL, "", local)));
        cluster.settle();
        cluster.members.get(2).failing = Change.Kind.SWITCH;
        cluster.publish(SECOND, Content.EMPTY);
        requireEnd(cluster, Content.EMPTY.withBundles(local), Outcome.FAILED);
    }

    @Test
    void aLaterDocumentReplacesARolloutInProgress() {
        for (int millis = 0; millis < 10_000; millis += 700) {
            SimulatedCluster cluster = atFirst(millis, 3);
            cluster.publish(SECOND, FIRST);
            cluster.run(millis);
            cluster.publish(Deployment.Purpose.ROLLBACK, FIRST, FIRST);
            requireEnd(cluster, FIRST, Outcome.COMPLETE);
        }
    }

    /** Adds a member whose data directory has the last of several deployments of another cluster. */
    private static void addReused(SimulatedCluster cluster, int deployments) {
        SimulatedCluster other = new SimulatedCluster(1, 1);
        other.name = "other";
        other.settle();
        for (int i = 0; i < deployments; i++) {
            other.publish(SECOND, i == 0 ? Content.EMPTY : SECOND);
            other.settle();
        }
        SimulatedMember reused = cluster.add("reused");
        reused.save(other.any().get());
        reused.inventory = other.any().inventory;
    }

    @Test
    void aMemberWithAnotherClustersStateTakesThisClustersDeployment() {
        for (int deployments = 1; deployments <= 2; deployments++) {
            SimulatedCluster cluster = atFirst(1, 3);
            addReused(cluster, deployments);
            cluster.add("joiner");
            requireEnd(cluster, FIRST, Outcome.COMPLETE);
        }
    }

    @Test
    void theFirstDeploymentIsNewerThanWhatAMemberKeptFromAnotherCluster() throws DeployException {
        SimulatedCluster cluster = new SimulatedCluster(1, 3);
        cluster.settle();
        addReused(cluster, 2);
        cluster.run(30_000);
        List<Peer> peers = cluster.members.get(0).others(List.of());
        ClusterReport report = new ClusterReport(
                "c",
                SignedDeployment.NONE,
                Outcome.COMPLETE,
                "",
                "",
                peers,
                Map.of(),
                ClusterReport.Verified.YES,
                List.of());
        assertThat(report.nextSerial()).isEqualTo(3);
    }

    @Test
    void aRestoredClusterNamesWhatItLacksAndServesOnlyWithIt() {
        for (String name : List.of("c", "another")) {
            SimulatedCluster cluster = atFirst(1, 3);
            cluster.restore(name);
            cluster.run(30_000);
            assertThat(cluster.members).allMatch(member -> member.gate.contains("filter"));
            cluster.publish(FIRST, FIRST);
            cluster.promised = FIRST;
            requireEnd(cluster, FIRST, Outcome.COMPLETE);
        }
    }

    @Test
    void aClusterThatIsRestoredWithItsJarsDoesNotRunADeploymentThatHadFailed() {
        SimulatedCluster cluster = atFirst(1, 3);
        cluster.any().failing = Change.Kind.UPDATE;
        cluster.publish(SECOND, FIRST);
        requireEnd(cluster, FIRST, Outcome.FAILED);
        Set<String> jars = cluster.any().jars;
        cluster.restore("c");
        cluster.any().jars.addAll(jars);
        requireEnd(cluster, FIRST, Outcome.FAILED);
    }
}
