package dev.quoin.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.operator.runtime.EtcdConnection;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Adds an empty MinIO, whose credentials are in the Secret aws. */
abstract class BackupFixture extends OperatorFixture {
    private static final long BUMP_MIN = 1_000_000_000;
    private static final RangeRequest ALL = RangeRequest.newBuilder()
            .setKey(Keys.of("k"))
            .setRangeEnd(Keys.of("l"))
            .build();

    static Minio s3;

    @BeforeAll
    static void startMinio() throws IOException {
        s3 = new Minio(Files.createTempDirectory(Node.file(""), "minio"));
        s3.createBucket();
        String profile = "[default]\naws_access_key_id=" + Minio.USER + "\naws_secret_access_key=" + Minio.PASSWORD;
        kubectl("delete", "secret", "aws", "--ignore-not-found");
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

    static String quoted(List<String> words) {
        return "['" + String.join("', '", words) + "']";
    }
}
