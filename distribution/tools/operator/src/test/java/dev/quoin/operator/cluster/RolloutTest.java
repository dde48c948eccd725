package dev.quoin.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.operator.model.ClusterStatus;
import dev.quoin.operator.plan.Findings.Alarm;
import dev.quoin.operator.plan.MemberChecks;
import dev.quoin.operator.plan.MemberChecks.Content;
import dev.quoin.operator.plan.MemberChecks.Limit;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rollouts that would make a cluster worse, and those that repair one. */
final class RolloutTest extends ClusterFixture {
    private static final String OLD = SPEC + "size: 1";
    private static final String NEW = OLD + ", image: 'quoin:v2'";

    private List<String> old;

    @BeforeEach
    void createCluster() {
        cluster.probesPass = true;
        old = running(OLD);
    }

    private void rollOut(Limit limit, double oldUsage, double newUsage) {
        cluster.etcd.checks =
                name -> new MemberChecks(Map.of(), Map.of(limit, old.contains(name) ? oldUsage : newUsage));
        cluster.apply(NEW);
        cluster.settle();
    }

    @ParameterizedTest
    @CsvSource({"HEAP, 1.5, limits.memory", "DISK, 1, persistentVolumeClaimSpec", "QUOTA, 0.9, ETCD_QUOTA_BACKEND_BYTES"
    })
    void aSuccessorWithoutRoomStaysALearnerUntilTheOldSpecReturns(Limit limit, double usage, String advice) {
        rollOut(limit, 0, usage);
        cluster.settle();
        assertThat(verbs()).containsExactly("learner");
        assertThat(cluster.ready().reason()).isEqualTo("RolloutStopped");
        assertThat(cluster.status().reason()).contains(advice);
        assertThat(cluster.events())
                .filteredOn(event -> event.startsWith("Rollout Stopped"))
                .hasSize(1);
        assertThat(cluster.metrics.text()).containsPattern("rollout_stopped\\{.*} 1");

        assertThat(running(OLD)).isEqualTo(old);
        assertThat(cluster.ready().status()).isEqualTo("True");
        assertThat(cluster.ready().observedGeneration())
                .isEqualTo(cluster.resource().getMetadata().getGeneration());
    }

    @Test
    void aSuccessorThatRaisesAnAlarmLeavesWithItAndIsTriedAgainOnlyWithAnotherSpec() {
        rollOut(Limit.QUOTA, 0, 0.99);
        cluster.etcd.alarms.add(new Alarm(2, "NOSPACE"));
        cluster.settle();
        cluster.settle();
        assertThat(verbs()).containsExactly("learner", "remove", "disarm");
        assertThat(cluster.names(Pod.class)).isEqualTo(old);
        assertThat(cluster.ready().message()).contains("99 % of its quota");

        cluster.etcd.checks = name -> MemberChecks.PASSED;
        assertThat(running(NEW + ", pod: {labels: {a: b}}")).doesNotContainAnyElementsOf(old);
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.5, 1.01})
    void aFullClusterTakesSuccessorsThatAreNoWorseAndKeepsItsOwnAlarm(double usage) {
        cluster.etcd.alarms.add(new Alarm(1, "NOSPACE"));
        rollOut(Limit.QUOTA, 1, usage);
        assertThat(verbs()).containsExactly("learner", "promote", "move", "remove");
        assertThat(cluster.status().alarms()).containsExactly(new ClusterStatus.Alarm("NOSPACE", "1"));
        assertThat(cluster.ready().reason()).isEqualTo("Alarm");
    }

    @Test
    void theOldMemberStaysUntilClientsCanReachTheNewOne() {
        cluster.probesPass = false;
        rollOut(Limit.HEAP, 0, 0);
        assertThat(verbs()).containsExactly("learner", "promote");
        assertThat(cluster.ready().reason()).isEqualTo("RollingOut");
    }

    @Test
    void restoresThatRelease140RecordedOutliveAllMembersAndTheManifest() {
        Map<String, String> history = Map.of(
                "etcd.database.coreos.com/restore-ids", "once:0123456789ab:succeeded",
                "etcd.database.coreos.com/restored-revision", "1000000002");
        cluster.edit(it -> it.getMetadata().setAnnotations(history));
        cluster.pass();
        cluster.edit(it -> it.getMetadata().setAnnotations(Map.of()));
        assertThat(running(NEW + ", " + CLAIMS)).doesNotContainAnyElementsOf(old);
        assertThat(List.of(
                        cluster.resource(),
                        cluster.all(Pod.class).get(0),
                        cluster.all(PersistentVolumeClaim.class).get(0)))
                .allSatisfy(
                        copy -> assertThat(copy.getMetadata().getAnnotations()).containsAllEntriesOf(history));
    }

    @Test
    void v2KeysStopARiseToLevel36UnlessTheyAreGivenUp() {
        cluster.etcd.v2Keys = true;
        String raised = OLD + ", compatibilityLevel: '3.6'";
        cluster.apply(raised);
        cluster.settle();
        assertThat(verbs()).isEmpty();
        assertThat(cluster.ready().message()).contains("v2 keys");
        assertThat(running(raised + ", pod: {etcdEnv: [{name: ETCD_V2_DEPRECATION, value: write-only-skip-check}]}"))
                .doesNotContainAnyElementsOf(old);
    }

    @Test
    void aRiseToLevel36WaitsUntilAMemberListsItsV2Keys() {
        cluster.etcd.v2ListingFails = true;
        String raised = OLD + ", compatibilityLevel: '3.6'";
        cluster.apply(raised);
        cluster.settle();
        assertThat(verbs()).isEmpty();
        assertThat(cluster.status().reason()).contains("/v2/keys/", "ETCD_V2_DEPRECATION");

        cluster.etcd.v2ListingFails = false;
        assertThat(running(raised)).doesNotContainAnyElementsOf(old);
    }

    @Test
    void aClientPortThatServesOnlyGrpcDoesNotHoldUpARiseToLevel36() {
        cluster.etcd.v2ListingFails = true;
        String apart = ", pod: {etcdEnv: [{name: ETCD_LISTEN_CLIENT_HTTP_URLS, value: 'http://0.0.0.0:2382'}]}";
        assertThat(running(OLD + ", compatibilityLevel: '3.6'" + apart)).doesNotContainAnyElementsOf(old);
    }

    @Test
    void aRolloutIsNoLongerStoppedOnceItsCauseHasEnded() {
        cluster.etcd.v2Keys = true;
        cluster.apply(OLD + ", compatibilityLevel: '3.6'");
        cluster.settle();
        cluster.etcd.v2Keys = false;
        cluster.pass();
        assertThat(cluster.ready().reason()).isEqualTo("RollingOut");
    }

    @Test
    void aSuccessorThatWasKilledForMemoryHasToRunForAWhile() {
        rollOut(Limit.HEAP, 0, 1);
        Pod learner = cluster.pod(cluster.status().members().unready().get(0));
        client.resource(learner.edit()
                        .editStatus()
                        .addNewContainerStatus()
                        .withName("etcd")
                        .withNewLastState()
                        .withNewTerminated()
                        .withReason("OOMKilled")
                        .withFinishedAt(Instant.now().toString())
                        .endTerminated()
                        .endLastState()
                        .endContainerStatus()
                        .endStatus()
                        .build())
                .updateStatus();
        rollOut(Limit.HEAP, 0, 0);
        assertThat(verbs()).containsExactly("learner");
        assertThat(cluster.ready().message()).contains("has run out of memory");

        cluster.clockOffset = Duration.ofHours(1);
        assertThat(running(NEW)).doesNotContainAnyElementsOf(old);
    }

    @Test
    void hiddenV2KeysThatOnlyTheSuccessorReportsStopARiseToLevel36() {
        cluster.etcd.checks = name -> old.contains(name) ? MemberChecks.PASSED : having(Content.V2_KEYS);
        cluster.apply(OLD + ", compatibilityLevel: '3.6'");
        cluster.settle();
        assertThat(verbs()).containsExactly("learner");
        assertThat(cluster.ready().message()).contains("v2 keys");
        assertThat(running(NEW)).doesNotContainAnyElementsOf(old);
    }

    @Test
    void aSuccessorWithoutTheDeploymentStopsTheRolloutUnlessThatIsOptional() {
        cluster.etcd.checks = name -> old.contains(name) ? having(Content.DEPLOYMENT) : MemberChecks.PASSED;
        cluster.apply(NEW);
        cluster.settle();
        assertThat(verbs()).containsExactly("learner");
        assertThat(cluster.ready().message()).contains("does not run the cluster's deployment");
        assertThat(running(NEW + ", pod: {etcdEnv: [{name: ETCD_DEPLOY_OPTIONAL, value: 'true'}]}"))
                .doesNotContainAnyElementsOf(old);
    }

    private static MemberChecks having(Content content) {
        return new MemberChecks(Map.of(), Map.of(), Set.of(content));
    }

    @ParameterizedTest
    @CsvSource({"HEAP, 3, false", "QUOTA, 3, false", "HEAP, 1, true"})
    void aStoppedRolloutRepairsTheClusterWithThePreviousSpec(Limit limit, int size, boolean claims) {
        String spec = SPEC + "size: " + size + ", " + (claims ? CLAIMS : "pod: {}");
        old = running(spec);
        cluster.etcd.checks = name -> new MemberChecks(Map.of(), Map.of(limit, harmful(name) ? 1.5 : 0));
        cluster.apply(spec.replace("pod: {", "pod: {labels: {harmful: a}, "));
        cluster.settle();
        client.resource(cluster.pod(old.get(0))).delete();
        cluster.settle();
        assertThat(cluster.status().members().ready()).hasSize(size).noneMatch(this::harmful);
        assertThat(cluster.ready().reason()).isEqualTo("RolloutStopped");
    }

    private boolean harmful(String name) {
        return cluster.pod(name).getMetadata().getLabels().containsKey("harmful");
    }
}
