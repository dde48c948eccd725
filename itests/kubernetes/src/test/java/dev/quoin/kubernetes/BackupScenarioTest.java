package dev.quoin.kubernetes;

import static dev.quoin.kubernetes.Kubernetes.eventually;
import static dev.quoin.kubernetes.ManagedCluster.names;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Http;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backups and restores of Quoin and etcd clusters. */
@Tag("long")
final class BackupScenarioTest extends BackupFixture {
    @Test
    void restoresFromS3AfterTheLossOfAllMembersAndAKillOfTheOperator() throws Exception {
        ManagedCluster cluster = KUBERNETES.cluster(NAMESPACE, "example");
        cluster.create("size: 1\nrepository: registry.example/quoin\nversion: 3.5.0");
        cluster.awaitSteady(1);
        // More than one part of an upload.
        RangeResponse saved = fill(cluster, 1 << 20);
        String path = backUpPeriodically();
        String service = kubectl("get", "service", "example-client", "-o", "jsonpath={.spec.clusterIP}");
        refuseDamagedCopy(cluster, path);

        kubectl("delete", "pods", "-l", "etcd_cluster=example", "--force", "--grace-period=0");
        eventually("the failure").until(() -> "Failed".equals(cluster.status().phase()));
        cluster.patch("{\"pod\":{\"busyboxImage\":\"localhost/missing:1\"}}");
        KUBERNETES.apply(NAMESPACE, example("restore").replaceFirst("path: my-bucket.*", "path: " + path));
        killOperatorWhileTheSeedWaits(cluster);
        awaitPhase("etcdrestore/example", "Succeeded");
        cluster.patch("{\"pod\":null}");

        cluster.awaitSteady(1);
        assertRestored(cluster, saved);
        assertThat(kubectl("get", "service", "example-client", "-o", "jsonpath={.spec.clusterIP}"))
                .isEqualTo(service);
        assertThat(kubectl("get", "secrets", "-o", "name")).doesNotContain("-restore");
        assertThat(kubectl("get", "etcdrestore", "example"))
                .containsPattern("example +example +S3 +Succeeded +\\d{10,}");
        assertThat(KUBERNETES.log(KUBERNETES.awaitOperator(NAMESPACE), "etcd-operator"))
                .doesNotContain(Minio.PASSWORD);
        cluster.delete();
    }

    /** Returns the path of the last backup. */
    private static String backUpPeriodically() throws IOException {
        String old = "etcd/example_v1_2020-01-01-00:00:00";
        String foreign = "etcd/example_v1_2020-01-01-00:00:00.keep";
        s3.put(old, new byte[1]);
        s3.put(foreign, new byte[1]);
        KUBERNETES.apply(NAMESPACE, example("backup").replace("3600", "5").replace("maxBackups: 24", "maxBackups: 2"));
        String first =
                eventually("a backup").until(() -> status("etcdbackup/example-hourly", "path"), it -> !it.isEmpty());
        eventually("its deletion")
                .untilAsserted(() -> assertThat(s3.keys()).doesNotContain(first.substring(Minio.BUCKET.length() + 1)));
        kubectl("patch", "etcdbackup", "example-hourly", "--type=merge", "-p", """
                {"spec": {"backupPolicy": {"backupIntervalInSecond": 3600}}}""");
        eventually("the edit")
                .until(() -> status("etcdbackup/example-hourly", "observedGeneration")
                        .equals("2"));
        awaitPhase("etcdbackup/example-hourly", "Succeeded");
        assertThat(s3.keys())
                .filteredOn(key -> key.startsWith("etcd/") && !key.matches(".*\\.(cluster|by)-.*"))
                .hasSize(4)
                .contains(old, foreign);
        assertThat(kubectl("get", "etcdbackups")).containsPattern("example-hourly +S3 +3600 +Succeeded +11 ");
        String metrics =
                "http://" + KUBERNETES.awaitOperator(NAMESPACE).getStatus().getPodIP() + ":8080/metrics";
        String path = status("etcdbackup/example-hourly", "path");
        assertThat(Http.get(metrics)).contains("etcd_operator_backups_last_success{namespace=\"etcd\"");
        kubectl("delete", "etcdbackup", "example-hourly");
        eventually("its metrics to go")
                .until(
                        () -> Http.get(metrics),
                        page -> page.contains("etcd_operator_") && !page.contains("example-hourly"));
        return path;
    }

    private static void refuseDamagedCopy(ManagedCluster cluster, String path) throws IOException {
        byte[] bytes = s3.get(path.substring(Minio.BUCKET.length() + 1));
        bytes[bytes.length / 2] ^= 1;
        s3.put("damaged", bytes);
        List<String> before = names(cluster.pods());
        KUBERNETES.apply(NAMESPACE, example("restore").replaceFirst("path: my-bucket.*", "path: my-bucket/damaged"));
        eventually("the refusal")
                .until(() -> status("etcdrestore/example", "reason").contains("SHA-256"));
        assertThat(names(cluster.pods())).isEqualTo(before);
        kubectl("delete", "etcdrestore", "example");
    }

    /** The seed cannot start its init containers before its ticket has died with the operator. */
    private static void killOperatorWhileTheSeedWaits(ManagedCluster cluster) {
        eventually("the seed")
                .until(() -> status("etcdrestore/example", "message").startsWith("waiting for pod"));
        Pod seed = cluster.pod(status("etcdrestore/example", "plan.member"));
        kubectl("scale", "deployment/etcd-operator", "--replicas=0");
        eventually("the operator's end")
                .until(() -> KUBERNETES
                        .pods(NAMESPACE, Map.of("app", "etcd-operator"))
                        .isEmpty());
        assertThat(status("etcdrestore/example", "phase")).isEqualTo("Restoring");
        kubectl("set", "image", "pod/" + seed.getMetadata().getName(), "check-dns=registry.example/busybox:1");
        eventually("a failed download")
                .ignoreException(IllegalStateException.class)
                .until(() -> KUBERNETES.log(seed, "restore").contains("Failed to restore the backup"));
        kubectl("scale", "deployment/etcd-operator", "--replicas=1");
    }

    @Test
    void leavesTheClusterAloneUnderAQuotaAndGoesBackFromARestoreThatIsStuck() throws IOException {
        ManagedCluster cluster = KUBERNETES.cluster(NAMESPACE, "kept");
        cluster.create("size: 2\nrepository: registry.example/etcd\nversion: 3.4.23\npod: {persistentVolumeClaimSpec: "
                + CLAIM + "}");
        cluster.awaitSteady(2);
        String volume = "volume: {path: kept}";
        create("EtcdBackup", "kept", "etcdEndpoints: " + quoted(cluster.endpoints()), "storageType: Volume", volume);
        awaitPhase("etcdbackup/kept", "Succeeded");
        List<String> members = names(cluster.pods());
        String[] restore = {"etcdCluster: {name: kept}", "backupStorageType: Volume", volume};
        try (Writer writer = new Writer(cluster)) {
            long claims = kubectl("get", "pvc", "-o", "name").lines().count();
            for (int room : List.of(0, 1)) {
                kubectl("create", "quota", "claims", "--hard=persistentvolumeclaims=" + (claims + room));
                eventually("the quota")
                        .until(() -> kubectl("get", "quota/claims", "-o=jsonpath={.status.used.persistentvolumeclaims}")
                                .equals(Long.toString(claims)));
                create("EtcdRestore", "kept", restore);
                eventually("the refusal")
                        .untilAsserted(() -> assertThat(status("etcdrestore/kept", "reason"))
                                .contains(room == 0 ? "exceeded quota" : "no room for 2 new claims"));
                assertThat(names(cluster.pods())).isEqualTo(members);
                kubectl("delete", "etcdrestore/kept", "quota/claims");
            }

            cluster.patch("{\"paused\":true,\"pod\":{\"busyboxImage\":\"localhost/missing:1\"}}");
            create("EtcdRestore", "kept", restore);
            eventually("the cause")
                    .untilAsserted(() ->
                            assertThat(status("etcdrestore/kept", "message")).contains("localhost/missing"));
            kubectl("delete", "etcdrestore/kept");
            cluster.patch("{\"paused\":false,\"pod\":{\"busyboxImage\":null}}");
            cluster.awaitReason("=roll-back");
            KUBERNETES.run("sh", "-c", cluster.status().reason().replaceFirst(".*: kubectl", "kubectl"));
            cluster.awaitSteady(2);
            assertThat(names(cluster.pods())).isEqualTo(members);
            writer.assertNothingLost();
        }
        cluster.delete();
    }

    private static String example(String kind) throws IOException {
        return Files.readString(Programs.MANIFESTS.resolve("example-etcd-" + kind + ".yaml"))
                .replace("# endpoint: https://s3.example.com", "endpoint: " + s3.url())
                .replace("# forcePathStyle", "forcePathStyle");
    }
}
