package dev.quoin.kubernetes;

import static dev.quoin.kubernetes.Kubernetes.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import dev.quoin.itests.support.Seeds;
import dev.quoin.operator.runtime.EtcdConnection;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A person handles a cluster, its backup and its restores in a random order. The last backup of each history is never deleted,
 * and no ID restores twice. The test starts each backup by an edit, so it knows which file was the last.
 */
@Tag("long")
final class HistoriesScenarioTest extends BackupFixture {
    private enum Act {
        RECREATE_CLUSTER,
        ORPHAN_CLUSTER,
        REPLACE_CLUSTER,
        RECREATE_BACKUP,
        REPLACE_BACKUP,
        ACCEPT_CLUSTER,
        RESTORE,
        REPLACE_RESTORE,
        RESTART_OPERATOR
    }

    /** A restore comes first, if the cluster has had none. */
    private static final Set<Act> NEED_AN_ID = Set.of(Act.ORPHAN_CLUSTER, Act.REPLACE_CLUSTER, Act.REPLACE_RESTORE);

    private final long seed = Seeds.one();
    private final Random random = new Random(seed);
    private final ManagedCluster cluster = KUBERNETES.cluster(NAMESPACE, "seeded");
    private final List<Act> done = new ArrayList<>();
    private final List<String> lastOfEachHistory = new ArrayList<>();

    /** The specs of the restores that the cluster's data has been through. */
    private final List<String> restores = new ArrayList<>();

    private long clusterId;
    private String lastBackup = "";
    private String accepted = "";
    private int edits;

    @Test
    @Execution(CONCURRENT)
    void theLastBackupOfEachHistoryStaysAndNoIdRestoresTwice() throws IOException {
        submit("create", "EtcdCluster", clusterSpec());
        cluster.awaitSteady(1);
        clusterId = write();
        backUp("create");
        List<Act> acts = new ArrayList<>(List.of(Act.values()));
        Collections.shuffle(acts, random);
        while (!acts.isEmpty()) {
            Act act = restores.isEmpty() && NEED_AN_ID.contains(acts.get(0)) ? Act.RESTORE : acts.remove(0);
            done.add(act);
            System.out.println(history());
            boolean endsHistory = act == Act.RESTORE || act == Act.RECREATE_CLUSTER;
            if (endsHistory && random.nextBoolean()) {
                // Then only the store knows the cluster that was backed up.
                kubectl("delete", "etcdbackup/seeded");
            }
            perform(act);
            if (endsHistory) {
                lastOfEachHistory.add(lastBackup);
                long before = clusterId;
                clusterId = write();
                assertThat(clusterId).as(history()).isNotEqualTo(before);
            }
            repeatARestore();
            assertThat(write()).as("the cluster's ID after " + history()).isEqualTo(clusterId);
            backUp("apply");
            assertThat(files())
                    .as("the files after " + history())
                    .containsAll(lastOfEachHistory)
                    .contains(lastBackup);
        }
        assertThat(kubectl("get", "etcdbackup/seeded", "-o", "jsonpath={.status.held[*]}")
                        .split(" "))
                .as("the holds after " + history())
                .containsExactlyInAnyOrderElementsOf(lastOfEachHistory);
        assertThat(kubectl("get", "etcdbackups")).contains("HELD", status("etcdbackup/seeded", "held.0"));
    }

    @Test
    @Execution(CONCURRENT)
    void theManualsExampleForLostDataRestoresTheHeldFile() throws IOException {
        ManagedCluster example = KUBERNETES.cluster(NAMESPACE, "example");
        create("EtcdCluster", "example", clusterSpec());
        example.awaitSteady(1);
        RangeResponse saved = fill(example, 10);
        String backup = "etcdEndpoints: ['http://example-client." + NAMESPACE + ".svc:2379'], storageType: Volume,"
                + " volume: {path: example}, backupPolicy: {backupIntervalInSecond: 2, maxBackups: 1}";
        create("EtcdBackup", "example-hourly", backup);
        kubectl("wait", "--for=condition=Ready", "etcdbackup/example-hourly", "--timeout=6m");
        example.delete();
        create("EtcdCluster", "example", clusterSpec());
        kubectl("wait", "--for=condition=Held", "etcdbackup/example-hourly", "--timeout=6m");

        String manual = Files.readString(Path.of("../../distribution/docs/kubernetes-backup.md"));
        String script = manual.replaceFirst("(?s).*?### Held backups.*?```bash\n(.*?)```.*", "$1");
        KUBERNETES.run("bash", "-euc", script);
        awaitPhase("etcdrestore/lost-data", "Succeeded");
        example.awaitSteady(1);
        assertRestored(example, saved);
        kubectl("wait", "--for=condition=Held=false", "etcdbackup/example-hourly", "--timeout=6m");
        kubectl("delete", "etcdbackup/example-hourly");
        example.delete();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            EtcdCluster | size: 1, paused: true
            EtcdBackup  | etcdEndpoints: ["http://127.0.0.1:1"], storageType: Volume, volume: {path: none}
            EtcdRestore | etcdCluster: {name: none}, backupStorageType: Volume, volume: {path: none}
            """)
    void aResourceThatIsCreatedAgainAtOnceIsReconciled(String kind, String spec) {
        // kubectl is too slow to get between a deletion and its reconciliation.
        var resource = KUBERNETES
                .client()
                .resource("---\n{apiVersion: etcd.database.coreos.com/v1beta2, kind: " + kind
                        + ", metadata: {name: again}, spec: {" + spec + "}}")
                .inNamespace(NAMESPACE);
        for (int i = 0; i < 4; i++) {
            resource.delete();
            resource.create();
            eventually("a status of the " + kind)
                    .until(() -> read(kind.toLowerCase(Locale.ROOT) + "/again").has("status"));
        }
        resource.delete();
    }

    private String history() {
        return "seed " + seed + ": " + done;
    }

    private void perform(Act act) {
        switch (act) {
            case RECREATE_CLUSTER, ORPHAN_CLUSTER -> {
                if (act == Act.ORPHAN_CLUSTER) {
                    kubectl("delete", "etcd/seeded", "--cascade=orphan");
                } else {
                    cluster.delete();
                    restores.clear();
                }
                submit("create", "EtcdCluster", clusterSpec());
            }
            case REPLACE_CLUSTER -> submit("replace", "EtcdCluster", clusterSpec());
            case RECREATE_BACKUP -> {
                kubectl("delete", "etcdbackup/seeded");
                backUp("create");
            }
            case REPLACE_BACKUP -> backUp("replace");
            case ACCEPT_CLUSTER -> accepted = Long.toHexString(clusterId);
            case RESTORE -> restoreAnyFile();
            case REPLACE_RESTORE -> {
                submit("replace", "EtcdRestore", anyOf(restores));
                awaitEndOfRestore();
            }
            case RESTART_OPERATOR -> {
                kubectl("delete", "pods", "-l", "app=etcd-operator");
                KUBERNETES.awaitOperator(NAMESPACE);
            }
        }
        cluster.awaitSteady(1);
    }

    private void restoreAnyFile() {
        String spec = "id: restore-" + done.size() + ", etcdCluster: {name: seeded}, backupStorageType: S3, "
                + file(anyOf(files()));
        recreateRestore(spec);
        awaitPhase("etcdrestore/seeded", "Succeeded");
        restores.add(spec);
    }

    /** As a GitOps tool does. A restore that ran would change the cluster's ID. */
    private void repeatARestore() {
        if (!restores.isEmpty()) {
            recreateRestore(anyOf(restores));
            awaitEndOfRestore();
            cluster.awaitSteady(1);
        }
    }

    private static void recreateRestore(String spec) {
        kubectl("delete", "etcdrestore/seeded", "--ignore-not-found");
        submit("create", "EtcdRestore", spec);
    }

    private static void awaitEndOfRestore() {
        eventually("the restore's end")
                .until(() -> status("etcdrestore/seeded", "phase").matches("Succeeded|Failed"));
    }

    /** Returns the ID of the cluster that has taken the write. */
    private long write() throws IOException {
        try (EtcdConnection etcd = cluster.connect()) {
            return etcd.client().put("k", history()).join().getHeader().getClusterId();
        }
    }

    private void backUp(String verb) {
        submit(verb, "EtcdBackup", """
                etcdEndpoints: ['http://seeded-client.%s.svc:2379'], storageType: S3, %s, backupPolicy: \
                {backupIntervalInSecond: 86400, maxBackups: 1, acceptCluster: '%s', timeoutInSecond: %d}\
                """.formatted(NAMESPACE, file(Minio.BUCKET + "/seeded"), accepted, 600 + ++edits));
        lastBackup = eventually("a backup after " + history())
                .until(
                        () -> read("etcdbackup/seeded"),
                        it -> it.at("/status/observedGeneration").asLong()
                                        == it.at("/metadata/generation").asLong()
                                && it.at("/status/phase").asText().equals("Succeeded"))
                .at("/status/path")
                .asText();
    }

    private static List<String> files() {
        return s3.keys().stream()
                .filter(key -> key.matches("seeded_v[^.]*"))
                .map(key -> Minio.BUCKET + "/" + key)
                .toList();
    }

    private String anyOf(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static String file(String path) {
        return "s3: {path: '" + path + "', awsSecret: aws, forcePathStyle: true, endpoint: '" + s3.url() + "'}";
    }

    private static String clusterSpec() {
        return "size: 1, repository: registry.example/etcd, version: 3.4.23, pod: {persistentVolumeClaimSpec: " + CLAIM
                + "}";
    }

    /** Tries again, because a new schema takes a moment to apply, and a write of the status can refuse a replacement. */
    private static void submit(String verb, String kind, String spec) {
        String manifest = "---\n{apiVersion: etcd.database.coreos.com/v1beta2, kind: " + kind
                + ", metadata: {name: seeded}, spec: {" + spec + "}}";
        eventually("kubectl " + verb + " of the " + kind)
                .untilAsserted(() -> assertThatNoException()
                        .isThrownBy(() -> KUBERNETES.run(
                                "sh", "-c", "echo \"$2\" | kubectl $0 -n $1 -f -", verb, NAMESPACE, manifest)));
    }
}
