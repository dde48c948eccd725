package dev.quoin.kubernetes;

import static dev.quoin.kubernetes.Kubernetes.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.operator.runtime.EtcdConnection;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The operator as the chart installs it, with a volume for backups, and MinIO. */
abstract class BackupFixture {
    @RegisterExtension
    static final Kubernetes KUBERNETES = new Kubernetes();

    static final String NAMESPACE = "backups";
    private static final long BUMP_MIN = 1_000_000_000;
    static final String CLAIM = "{accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}";
    private static final RangeRequest ALL = RangeRequest.newBuilder()
            .setKey(Keys.of("k"))
            .setRangeEnd(Keys.of("l"))
            .build();

    static Minio s3;

    @BeforeAll
    static void install() throws IOException {
        s3 = new Minio(Files.createTempDirectory(Node.file(""), "minio"));
        s3.createBucket();
        KUBERNETES.createNamespace(NAMESPACE);
        KUBERNETES.apply(
                NAMESPACE, "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: files}\nspec: " + CLAIM);
        KUBERNETES.installChart(NAMESPACE, "--set=backupVolume.existingClaim=files");
        KUBERNETES.awaitOperator(NAMESPACE);
        String profile = "[default]\naws_access_key_id=" + Minio.USER + "\naws_secret_access_key=" + Minio.PASSWORD;
        kubectl("create", "secret", "generic", "aws", "--from-literal=credentials=" + profile);
    }

    @AfterAll
    static void stop() {
        if (s3 != null) {
            s3.close();
        }
    }

    static RangeResponse fill(ManagedCluster cluster, int valueBytes) throws IOException {
        try (EtcdConnection etcd = cluster.connect()) {
            for (int i = 0; i < 10; i++) {
                etcd.client()
                        .put("k" + i, Integer.toString(i).repeat(valueBytes))
                        .join();
            }
            return etcd.client().range(ALL).join();
        }
    }

    /** Every member has the saved keys and no others, at a raised revision before which all is compacted. Returns the revision of one more put. */
    static long assertRestored(ManagedCluster cluster, RangeResponse saved) throws IOException {
        long revision = saved.getHeader().getRevision();
        try (EtcdConnection etcd = cluster.connect()) {
            long raised = etcd.client().range(ALL).join().getHeader().getRevision();
            assertThat(raised).isGreaterThanOrEqualTo(revision + BUMP_MIN);
            for (String endpoint : cluster.endpoints()) {
                Client member = etcd.client().forEndpoint(endpoint);
                RangeResponse now = member.range(ALL).join();
                assertThat(summary(now)).isEqualTo(summary(saved));
                assertThat(now.getHeader().getRevision()).isEqualTo(raised);
                assertThat(now.getHeader().getClusterId())
                        .isNotEqualTo(saved.getHeader().getClusterId());
                assertThatThrownBy(() -> member.range(
                                        ALL.toBuilder().setRevision(revision).build())
                                .join())
                        .hasMessageContaining("compacted");
            }
            assertThat(etcd.client().put("after", "").join().getHeader().getRevision())
                    .isEqualTo(raised + 1);
            return raised + 1;
        }
    }

    private static List<String> summary(RangeResponse range) {
        return range.getKvsList().stream()
                .map(pair -> pair.getKey().toStringUtf8() + " " + pair.getModRevision() + " "
                        + pair.getValue().hashCode())
                .toList();
    }

    static void create(String kind, String name, String... spec) {
        KUBERNETES.apply(NAMESPACE, """
                apiVersion: etcd.database.coreos.com/v1beta2
                kind: %s
                metadata: {name: %s}
                spec: {%s}
                """.formatted(kind, name, String.join(", ", spec)));
    }

    static String quoted(List<String> words) {
        return "['" + String.join("', '", words) + "']";
    }

    static void awaitPhase(String resource, String phase) {
        eventually(resource + " to be " + phase)
                .failFast(() -> assertThat(kubectl("get", resource, "-o", "jsonpath={.status}"))
                        .doesNotContain("\"phase\":\"Failed\""))
                .until(() -> status(resource, "phase").equals(phase));
    }

    static String status(String resource, String field) {
        return kubectl("get", resource, "-o", "jsonpath={.status." + field + "}");
    }

    static String kubectl(String... arguments) {
        String[] all = Arrays.copyOf(arguments, arguments.length + 1);
        all[arguments.length] = "--namespace=" + NAMESPACE;
        return KUBERNETES.kubectl(all);
    }
}
