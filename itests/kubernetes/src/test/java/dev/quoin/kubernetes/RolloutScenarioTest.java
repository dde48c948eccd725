package dev.quoin.kubernetes;

import static dev.quoin.kubernetes.Kubernetes.eventually;
import static dev.quoin.kubernetes.ManagedCluster.names;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.client.Keys;
import dev.quoin.itests.support.Http;
import dev.quoin.operator.runtime.EtcdConnection;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Rollouts that must stop. Each cluster has one member, so that a wrong removal would cost it everything. */
@Tag("long")
final class RolloutScenarioTest {
    @RegisterExtension
    static final Kubernetes KUBERNETES = new Kubernetes();

    private static final String NAMESPACE = "rollouts";
    private static final String QUOIN = "\"image\":\"" + Kubernetes.IMAGE + ":v3.5.0\"";
    private static final String ETCD = """
            repository: registry.example/etcd
            version: 3.5.0
            size: 1
            pod:
              persistentVolumeClaimSpec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
            """;

    private ManagedCluster cluster;
    private List<String> old;

    @BeforeAll
    static void installOperator() throws IOException {
        assumeTrue(Node.hasEtcd("3.5.0"), "run itests/compat/peers/build");
        KUBERNETES.installOperator(NAMESPACE);
    }

    private void create(String name, String spec) {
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
    void aMigrationStopsWithTooLittleMemoryAndEndsWithEnough() throws IOException {
        create("memory", ETCD + "  resources: {limits: {memory: 256Mi}}");
        putLongKeys(9000);
        cluster.patch("{" + QUOIN + "}");
        cluster.awaitStop("what its heap allows", "raise spec.pod.resources.limits.memory");
        assertOldMemberServes();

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
    void aQuotaBelowTheDataStopsTheRolloutAndLeavesNoAlarm() throws IOException {
        create("quota", ETCD);
        putLongKeys(2000);
        try (Writer writer = new Writer(cluster)) {
            cluster.patch("{\"pod\":{\"etcdEnv\":[{\"name\":\"ETCD_QUOTA_BACKEND_BYTES\",\"value\":\"1000000\"}]}}");
            cluster.awaitStop("its quota");
            writer.assertNothingLost();
        }
        assertOldMemberServes();
        assertThat(KUBERNETES.kubectl(
                        "get", "-n", NAMESPACE, "etcd/quota", "--subresource=scale", "-o=jsonpath={.status.selector}"))
                .isEqualTo("app=etcd,etcd_cluster=quota");
    }

    @Test
    void aLevelThatIsRaisedOverV2DataStopsAndCanBeTakenBack() throws Exception {
        create("level", ETCD + "  etcdEnv: [{name: ETCD_ENABLE_V2, value: 'true'}]");
        assertThat(v2("PUT", "keys/pear?value=green", "")).contains("green");
        assertThat(v2("PUT", "auth/roles/cook", "{\"role\":\"cook\"}")).contains("permissions");
        cluster.patch("{" + QUOIN + ",\"compatibilityLevel\":\"3.6\"}");
        cluster.awaitStop("the cluster has v2 keys");
        assertThat(names(cluster.pods())).isEqualTo(old);

        // The operator lists only keys, so now it is the new member that refuses the role.
        assertThat(v2("DELETE", "keys/pear", "")).contains("green");
        cluster.awaitStop("disallowed custom content in v2store");
        assertOldMemberServes();

        cluster.patch("{\"image\":null,\"compatibilityLevel\":null}");
        cluster.awaitSteady(1);
        assertThat(names(cluster.pods())).isEqualTo(old);
        assertThat(v2("GET", "auth/roles/cook", "")).contains("permissions");
    }

    @Test
    void etcdctlWarnsBesideASmallMember() {
        create("small", "{size: 1, " + QUOIN + ", pod: {resources: {limits: {memory: 128Mi}}}}");
        String put = "etcdctl --command-timeout=60s --dial-timeout=60s put k v 2>&1";
        assertThat(KUBERNETES.kubectl("exec", "-n", NAMESPACE, "service/small-client", "--", "sh", "-c", put))
                .contains("in another container", "OK");
        assertThat(Http.succeeds(cluster.endpoints().get(0) + "/health")).isTrue();
    }

    @Test
    void aSuccessorThatLacksItsFilterFailsItsProbe() throws IOException {
        create("filter", ETCD);
        String filter = "{\"name\":\"ETCD_REQUIRED_FILTERS\",\"value\":\"com.example.absent\"}";
        cluster.patch("{" + QUOIN + ",\"pod\":{\"etcdEnv\":[" + filter + "]}}");
        cluster.awaitReason("com.example.absent is missing");
        assertOldMemberServes();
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

    private void assertOldMemberServes() throws IOException {
        assertThat(cluster.status().size()).isOne();
        assertThat(cluster.status().members().ready()).isEqualTo(old);
        assertThat(cluster.status().alarms()).isNull();
        try (EtcdConnection etcd = cluster.connect()) {
            etcd.client().put("during", "1").join();
        }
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

    private String v2(String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(cluster.endpoints().get(0) + "/v2/" + path))
                .version(HttpClient.Version.HTTP_1_1)
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
