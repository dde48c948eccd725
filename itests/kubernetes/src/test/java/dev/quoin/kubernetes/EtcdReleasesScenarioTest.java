package dev.quoin.kubernetes;

import static dev.quoin.kubernetes.ManagedCluster.names;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import dev.quoin.api.release.Releases;
import dev.quoin.operator.runtime.EtcdConnection;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

/** The scenarios that need a later release of etcd than Debian's. */
@Tag("long")
final class EtcdReleasesScenarioTest extends BackupFixture {
    @Test
    @Execution(CONCURRENT)
    void restoresARunningEtcdClusterFromAVolumeAndKeepsItsClaims() throws IOException {
        ManagedCluster cluster = KUBERNETES.cluster(NAMESPACE, "newest");
        assumeTrue(Node.hasEtcd("3.7.0"), "run itests/compat/peers/build");
        cluster.create("size: 2\nrepository: registry.example/etcd\nversion: 3.7.0\npod: {persistentVolumeClaimSpec: "
                + CLAIM + "}");
        cluster.awaitSteady(2);
        RangeResponse saved = fill(cluster, 10);
        String volume = "volume: {path: newest/db}";
        create("EtcdBackup", "newest", "etcdEndpoints: " + quoted(cluster.endpoints()), "storageType: Volume", volume);
        awaitPhase("etcdbackup/newest", "Succeeded");
        assertThat(status("etcdbackup/newest", "etcdVersion")).isEqualTo(Releases.V3_7);
        try (EtcdConnection etcd = cluster.connect()) {
            etcd.client().put("k-later", "lost").join();
        }
        List<String> claims = names(cluster.claims());

        create("EtcdRestore", "newest", "etcdCluster: {name: newest}", "backupStorageType: Volume", volume);
        awaitPhase("etcdrestore/newest", "Succeeded");
        cluster.awaitSteady(2);
        assertRestored(cluster, saved);
        cluster.delete();
        String retained = kubectl("get", "pvc", "-o", "name", "-l", "etcd.database.coreos.com/retained-from=newest");
        assertThat(retained).contains(claims);
    }

    @Test
    @Execution(CONCURRENT)
    void aLevelThatIsRaisedOverV2DataStopsAndCanBeTakenBack() throws Exception {
        assumeTrue(Node.hasEtcd("3.5.0"), "run itests/compat/peers/build");
        ManagedCluster cluster = KUBERNETES.cluster(NAMESPACE, "level");
        cluster.create("""
                repository: registry.example/etcd
                version: 3.5.0
                size: 1
                pod:
                  persistentVolumeClaimSpec: %s
                  etcdEnv: [{name: ETCD_ENABLE_V2, value: 'true'}]
                """.formatted(CLAIM));
        cluster.awaitSteady(1);
        List<String> old = names(cluster.pods());
        assertThat(v2(cluster, "PUT", "keys/pear?value=green", "")).contains("green");
        assertThat(v2(cluster, "PUT", "auth/roles/cook", "{\"role\":\"cook\"}")).contains("permissions");
        cluster.patch("{\"image\":\"" + Kubernetes.IMAGE + ":v3.5.0\",\"compatibilityLevel\":\"3.6\"}");
        cluster.awaitStop("the cluster has v2 keys");
        assertThat(names(cluster.pods())).isEqualTo(old);

        // The operator lists only keys, so now it is the new member that refuses the role.
        assertThat(v2(cluster, "DELETE", "keys/pear", "")).contains("green");
        cluster.awaitStop("disallowed custom content in v2store");
        cluster.assertServedBy(old);

        cluster.patch("{\"image\":null,\"compatibilityLevel\":null}");
        cluster.awaitSteady(1);
        assertThat(names(cluster.pods())).isEqualTo(old);
        assertThat(v2(cluster, "GET", "auth/roles/cook", "")).contains("permissions");
    }

    private static String v2(ManagedCluster cluster, String method, String path, String body)
            throws IOException, InterruptedException {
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
