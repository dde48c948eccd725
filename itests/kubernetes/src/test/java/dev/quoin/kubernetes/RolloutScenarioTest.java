package dev.quoin.kubernetes;

import static dev.quoin.kubernetes.Kubernetes.eventually;
import static dev.quoin.kubernetes.ManagedCluster.names;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import dev.quoin.client.Keys;
import dev.quoin.itests.support.Http;
import dev.quoin.operator.runtime.EtcdConnection;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

/** Specs that must stop a rollout. Each cluster has one member, so that a wrong removal would cost it everything. */
@Tag("long")
final class RolloutScenarioTest extends OperatorFixture {
    private static final String QUOIN = "\"image\":\"" + Kubernetes.IMAGE + ":v3.5.0\"";
    private static final String ETCD = """
            repository: registry.example/etcd
            version: 3.4.23
            size: 1
            pod:
              persistentVolumeClaimSpec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            """;

    private ManagedCluster cluster;
    private List<String> old;

    private void start(String name, String spec) {
        cluster = KUBERNETES.cluster(NAMESPACE, name);
        cluster.create(spec);
        cluster.awaitReady();
        old = names(cluster.pods());
    }

    @AfterEach
    void deleteCluster() {
        cluster.delete();
    }

    @Test
    @Execution(CONCURRENT)
    void aMigrationStopsWithTooLittleMemoryAndEndsWithEnough() throws IOException {
        start("memory", ETCD + "  resources: {limits: {memory: 256Mi}}");
        putLongKeys(9000);
        cluster.patch("{" + QUOIN + "}");
        cluster.awaitStop("what its heap allows", "raise spec.pod.resources.limits.memory");
        cluster.assertServedBy(old);

        cluster.patch("{\"pod\":{\"resources\":{\"limits\":{\"memory\":\"1Gi\"}}}}");
        cluster.awaitReady();
        assertThat(cluster.status().members().ready()).hasSize(1).doesNotContainAnyElementsOf(old);
        cluster.awaitSteady(1);
        assertThat(cluster.etcdctl("put", "after", "1")).contains("OK");
        try (EtcdConnection etcd = cluster.connect()) {
            RangeRequest count = RangeRequest.newBuilder()
                    .setKey(Keys.of("long/"))
                    .setRangeEnd(Keys.of("long0"))
                    .setCountOnly(true)
                    .build();
            assertThat(etcd.client().range(count).join().getCount()).isEqualTo(9000);
        }
    }

    @Test
    @Execution(CONCURRENT)
    void aQuotaBelowTheDataStopsTheRolloutAndLeavesNoAlarm() throws IOException {
        start("quota", ETCD);
        putLongKeys(2000);
        try (Writer writer = new Writer(cluster)) {
            cluster.patch("{\"pod\":{\"etcdEnv\":[{\"name\":\"ETCD_QUOTA_BACKEND_BYTES\",\"value\":\"1000000\"}]}}");
            cluster.awaitStop("its quota");
            writer.assertNothingLost();
        }
        cluster.assertServedBy(old);
        assertThat(KUBERNETES.kubectl(
                        "get", "-n", NAMESPACE, "etcd/quota", "--subresource=scale", "-o=jsonpath={.status.selector}"))
                .isEqualTo("app=etcd,etcd_cluster=quota");
    }

    @Test
    @Execution(CONCURRENT)
    void anUpgradeWaitsForAWrongImageToBeCorrected() throws IOException {
        start("upgrade", "{repository: registry.example/quoin, version: 3.5.0, size: 1}");
        try (Writer writer = new Writer(cluster)) {
            cluster.patch("{\"repository\":\"localhost/misspelled\"}");
            cluster.awaitReason("ImagePullBackOff");
            assertThat(names(cluster.pods())).containsAll(old);

            cluster.patch("{\"repository\":\"registry.example/quoin\",\"version\":\"3.6.0\"}");
            cluster.awaitSteady(1);
            writer.assertNothingLost();
        }
        assertThat(cluster.status().currentVersion()).isEqualTo("3.6.0");
        assertThat(cluster.events())
                .contains("Member Upgraded: Member " + old.getFirst() + " upgraded from 3.5.0 to 3.6.0");
        assertThat(Http.get(cluster.endpoints().getFirst() + "/version")).contains("\"etcdserver\":\"3.6.");
    }

    @Test
    @Execution(CONCURRENT)
    void namesWhatTheApiServerRefuses() {
        cluster = KUBERNETES.cluster(NAMESPACE, "refused");
        cluster.create(ETCD + "  tolerations: [{key: a, operator: Sometimes}]");
        eventually("the event")
                .untilAsserted(() -> assertThat(cluster.events())
                        .singleElement()
                        .asString()
                        .startsWith("Invalid Spec: spec.pod: ")
                        .contains("tolerations[0].operator"));
        assertThat(cluster.status().phase()).isEqualTo("Failed");

        cluster.patch("{\"pod\":{\"tolerations\":null,\"affinity\":{\"nodeAffinity\":[1]}}}");
        eventually("the reason")
                .untilAsserted(
                        () -> assertThat(cluster.status().reason()).startsWith("spec.pod.affinity.nodeAffinity: "));

        cluster.patch("{\"pod\":null}");
        cluster.awaitSteady(1);
    }

    @Test
    @Execution(CONCURRENT)
    void aSuccessorThatLacksItsFilterFailsItsProbe() throws IOException {
        start("filter", ETCD);
        String filter = "{\"name\":\"ETCD_REQUIRED_FILTERS\",\"value\":\"com.example.absent\"}";
        cluster.patch("{" + QUOIN + ",\"pod\":{\"etcdEnv\":[" + filter + "]}}");
        cluster.awaitReason("com.example.absent is missing");
        cluster.assertServedBy(old);
        assertThat(cluster.pods()).hasSize(2).allSatisfy(pod -> {
            String member = "http://" + pod.getStatus().getPodIP() + ":2381";
            eventually("the start").until(() -> Http.succeeds(member + "/health"));
            String probe = pod.getSpec()
                    .getContainers()
                    .get(0)
                    .getReadinessProbe()
                    .getHttpGet()
                    .getPath();
            assertThat(Http.succeeds(member + probe))
                    .isEqualTo(old.contains(pod.getMetadata().getName()));
        });
    }

    /** Each key has about 1,000 random bytes, which no index can compress. */
    private void putLongKeys(int count) throws IOException {
        Random random = new Random(1);
        byte[] bytes = new byte[750];
        try (EtcdConnection etcd = cluster.connect()) {
            for (int written = 0; written < count; written += 100) {
                TxnRequest.Builder batch = TxnRequest.newBuilder();
                for (int i = 0; i < 100; i++) {
                    random.nextBytes(bytes);
                    batch.addSuccessBuilder()
                            .getRequestPutBuilder()
                            .setKey(Keys.of("long/" + Base64.getEncoder().encodeToString(bytes)));
                }
                etcd.client().txn(batch.build()).join();
            }
        }
    }
}
