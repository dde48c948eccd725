package dev.quoin.kubernetes;

import static dev.quoin.kubernetes.Kubernetes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.archiver.encryption.PublicKey;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.Segments;
import dev.quoin.archiver.store.Snapshots;
import dev.quoin.client.Keys;
import dev.quoin.rpc.archive.LogBatch;
import dev.quoin.rpc.archive.LogEntry;
import dev.quoin.rpc.archive.LogPoint;
import dev.quoin.rpc.archive.LogSegment;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Continuous backups, and restores from them. */
@Tag("long")
final class ArchiveScenarioTest extends BackupFixture {
    private static final int SEGMENTS = 200_000;

    @Test
    void restoresATimeFromAnEncryptedArchiveInS3AndContinuesIt(@TempDir Path keys) throws IOException {
        ManagedCluster cluster = running("moment");
        String folder =
                "s3: {path: my-bucket/moment, awsSecret: aws, forcePathStyle: true, endpoint: '" + s3.url() + "'}";
        create(
                "EtcdBackup",
                "moment",
                endpoints(cluster),
                "backupPolicy: {continuous: true}",
                "encryptionSecret: public",
                "storageType: S3",
                folder);
        awaitStatus("etcdbackup/moment", "spec.encryptionSecret: Secret public does not exist");
        assertThat(s3.keys()).isEmpty();
        newKey(keys, "first");
        RangeResponse saved = fill(cluster, 10);
        long revision = saved.getHeader().getRevision();
        awaitStatus("etcdbackup/moment", "\"etcdRevision\":" + revision + ",");
        newKey(keys, "both", "--rotate");
        Instant before = Instant.now();
        kubectl("delete", "pods", "-l", "app=etcd-operator");
        cluster.etcdctl("del", "--prefix", "k");
        awaitStatus("etcdbackup/moment", "\"etcdRevision\":" + (revision + 1) + ",");

        String[] restore = {"etcdCluster: {name: moment}", "backupStorageType: S3", folder, "time: latest"};
        create("EtcdRestore", "moment", restore);
        awaitStatus("etcdrestore/moment", "spec.encryptionSecret is not set");
        patch("etcdrestore/moment", "{\"encryptionSecret\":\"first\"}");
        awaitStatus("etcdrestore/moment", "needs the private key " + status("etcdbackup/moment", "encryptionKey"));
        patch("etcdrestore/moment", "{\"encryptionSecret\":\"both\",\"time\":\"" + before + "\"}");
        awaitStatus("etcdrestore/moment", "\"phase\":\"Succeeded\"");
        cluster.awaitSteady(1);
        long restored = assertRestored(cluster, saved);

        awaitStatus("etcdbackup/moment", "\"timeline\":2", "\"etcdRevision\":" + restored);
        assertThat(KUBERNETES.events(NAMESPACE, "moment")).anyMatch(event -> event.startsWith("NewTimeline"));
        assertThat(s3.keys().stream().flatMap(key -> ArchiveFile.parse(key.replace("moment/", "")).stream()))
                .isNotEmpty()
                .noneMatch(file ->
                        file.kind() != ArchiveFile.Kind.GAP && file.key().isEmpty());
        kubectl("delete", "etcdbackup/moment");
        cluster.delete();
    }

    /** Puts the private keys into a new Secret, and waits until the backup uses the public one. */
    private static void newKey(Path keys, String secret, String... options) throws IOException {
        Path privateKey = keys.resolve("private-key");
        Path publicKey = keys.resolve("public-key");
        List<String> keygen = List.of(
                Programs.quoin("quoin"),
                "archive",
                "keygen",
                "--private-key=" + privateKey,
                "--public-key=" + publicKey);
        Programs.output(Programs.command(keygen, options), Map.of(), "");
        kubectl("create", "secret", "generic", secret, "--from-file=" + privateKey);
        KUBERNETES.apply(
                NAMESPACE,
                kubectl(
                        "create",
                        "secret",
                        "generic",
                        "public",
                        "--from-file=" + publicKey,
                        "--dry-run=client",
                        "-oyaml"));
        String id = PublicKey.parse(Files.readString(publicKey)).id();
        awaitStatus("etcdbackup/moment", "\"encryptionKey\":\"" + id, "\"succeeded\":true");
    }

    @Test
    void restoresAndPrunesAnArchiveOf200000FilesWithinTheChartsMemoryLimit() throws IOException {
        ManagedCluster cluster = running("other");
        create("EtcdBackup", "base", endpoints(cluster), "storageType: Volume", "volume: {path: other/snapshot}");
        awaitPhase("etcdbackup/base", "Succeeded");
        Path folder = KUBERNETES.volume(NAMESPACE, "files").resolve(NAMESPACE, "other");
        long revision = writeArchive(folder);
        String operator = operatorContainer();

        String path = "volume: {path: other}";
        create("EtcdRestore", "other", "etcdCluster: {name: other}", "backupStorageType: Volume", path, "time: latest");
        awaitPhase("etcdrestore/other", "Succeeded");
        assertThat(status("etcdrestore/other", "plan.backupRevision")).isEqualTo(Long.toString(revision));
        cluster.awaitSteady(1);
        assertThat(cluster.etcdctl("get", "k0", "--print-value-only").strip()).isEqualTo(Integer.toString(SEGMENTS));

        addLastBase(folder, revision);
        String policy = "backupPolicy: {continuous: true, retentionInSecond: 1}";
        create("EtcdBackup", "other", endpoints(cluster), policy, "storageType: Volume", path);
        String id = cluster.status().clusterIDs().get(1);
        awaitStatus("etcdbackup/other", "set spec.backupPolicy.acceptCluster to " + id);
        patch("etcdbackup/other", "{\"backupPolicy\":{\"acceptCluster\":\"" + id + "\"}}");
        awaitStatus("etcdbackup/other", "\"timeline\":2", "\"succeeded\":true");
        eventually("the expiry of the first timeline's segments").until(() -> {
            try (Stream<Path> files = Files.list(folder)) {
                return files.flatMap(
                                file -> ArchiveFile.parse(file.getFileName().toString()).stream())
                        .noneMatch(file -> file.timeline() == 1 && file.kind() == ArchiveFile.Kind.LOG);
            }
        });
        assertThat(operatorContainer()).as("the operator was not restarted").isEqualTo(operator);
        kubectl("delete", "etcdbackup/other");
        cluster.delete();
    }

    /** The segments after an ended timeline's last base never expire, so this puts a base after them. Only its checksum is read. */
    private static void addLastBase(Path folder, long revision) throws IOException {
        try (DirectoryStream<Path> bases = Files.newDirectoryStream(folder, "base-*")) {
            Path first = bases.iterator().next();
            long index = ArchiveFile.parse(first.getFileName().toString())
                            .orElseThrow()
                            .last()
                    + SEGMENTS;
            Files.copy(
                    first,
                    folder.resolve(
                            new ArchiveFile(ArchiveFile.Kind.BASE, index, index, revision, SEGMENTS, "").name()));
        }
    }

    /** Makes the snapshot in the folder the base of another cluster's archive, with one put in each segment. Returns its revision. */
    private static long writeArchive(Path folder) throws IOException {
        ArchiveFile base = Snapshots.describe(folder.resolve("snapshot"), 1, "");
        Files.move(folder.resolve("snapshot"), folder.resolve(base.name()));
        for (int i = 1; i <= SEGMENTS; i++) {
            long index = base.last() + i;
            PutRequest.Builder put =
                    PutRequest.newBuilder().setKey(Keys.of("k" + i % 10)).setValue(Keys.of(Integer.toString(i)));
            LogBatch.Builder batch = LogBatch.newBuilder()
                    .setLast(LogPoint.newBuilder().setIndex(index))
                    .setRevision(base.revision() + i)
                    .addEntries(LogEntry.newBuilder()
                            .setTime(i)
                            .setData(InternalRaftRequest.newBuilder()
                                    .setPut(put)
                                    .build()
                                    .toByteString()));
            Files.write(
                    folder.resolve(
                            new ArchiveFile(ArchiveFile.Kind.LOG, index, index, base.revision() + i, i, "").name()),
                    Segments.encode(LogSegment.newBuilder()
                            .setClusterId(7)
                            .addBatches(batch)
                            .build()));
        }
        Files.writeString(
                folder.resolve(Manifest.NAME),
                "{\"format\":1,\"clusterId\":\"7\",\"index\":" + (base.last() + SEGMENTS) + "}");
        return base.revision() + SEGMENTS;
    }

    private static String operatorContainer() {
        return KUBERNETES
                .awaitOperator(NAMESPACE)
                .getStatus()
                .getContainerStatuses()
                .get(0)
                .getContainerID();
    }

    private static ManagedCluster running(String name) {
        ManagedCluster cluster = KUBERNETES.cluster(NAMESPACE, name);
        cluster.create("size: 1\nrepository: registry.example/quoin\nversion: 3.5.0");
        cluster.awaitSteady(1);
        return cluster;
    }

    private static String endpoints(ManagedCluster cluster) {
        return "etcdEndpoints: ['http://" + cluster.name() + "-client." + NAMESPACE + ".svc:2379']";
    }

    private static void patch(String resource, String spec) {
        kubectl("patch", resource, "--type=merge", "-p", "{\"spec\":" + spec + "}");
    }

    private static void awaitStatus(String resource, String... texts) {
        eventually(resource)
                .untilAsserted(() ->
                        assertThat(read(resource).path("status").toString()).contains(texts));
    }
}
