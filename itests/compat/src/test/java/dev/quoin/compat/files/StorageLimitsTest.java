package dev.quoin.compat.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quoin.compat.Embedded;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Etcdutl;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.DefragmentRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Full quotas, large values, and directories as operators provide them. */
class StorageLimitsTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final int MIB = 1 << 20;

    @TempDir
    private Path directory;

    @Test
    void compactDefragAndDisarmEndNoSpaceWithoutAPause() throws Exception {
        String[] flags = {"--quota-backend-bytes=" + 16 * MIB, "--experimental-compaction-batch-limit=1"};
        try (Server server = Server.startEmbedded(Server.Kind.QUOIN, directory.resolve("data"), flags);
                Client client = new Client(server)) {
            ByteString value = random(MIB / 2);
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 100; i++) {
                            put(client, value);
                        }
                    })
                    .hasMessageContaining("database space exceeded");
            server.awaitAnswer("/health", "\"false\"");

            long revision = get(client).getHeader().getRevision();
            client.keyValues()
                    .compact(
                            CompactionRequest.newBuilder().setRevision(revision).build());
            client.maintenance().defragment(DefragmentRequest.getDefaultInstance());
            assertThat(client.maintenance()
                            .status(StatusRequest.getDefaultInstance())
                            .getDbSize())
                    .isLessThan(MIB);
            assertThat(server.log())
                    .containsPattern("\"msg\":\"defragmenting\",\"path\":.*\"current-db-size-in-use\":\"52[0-9] kB\"")
                    .containsPattern("\"finished defragmenting directory\".*-size-bytes-diff\":-[0-9]+,.*\"took\":");
            assertThat(server.etcdctl("alarm", "disarm").status()).isZero();

            put(client, value);
        }
    }

    @Test
    void rewritingAtNineTenthsOfTheQuotaRaisesNoAlarmAndTheSizesOutlastAKill() throws Exception {
        Path data = directory.resolve("data");
        int keys = 90;
        ByteString value = random(100_000);
        String quota = "--quota-backend-bytes=" + 100 * value.size();
        StatusResponse before;
        try (Server server = Server.start(Server.Kind.QUOIN, data, quota);
                Client client = new Client(server)) {
            for (int i = 1; i <= 4 * keys; i++) {
                PutRequest put = PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k" + i % keys))
                        .setValue(value)
                        .build();
                long revision = client.keyValues().put(put).getHeader().getRevision();
                if (i % 5 == 0) {
                    client.keyValues()
                            .compact(CompactionRequest.newBuilder()
                                    .setRevision(revision)
                                    .setPhysical(true)
                                    .build());
                }
            }
            before = client.maintenance().status(StatusRequest.getDefaultInstance());
            assertThat(before.getErrorsList()).isEmpty();
            assertThat(before.getDbSizeInUse() / value.size()).isEqualTo(keys);
            assertThat(before.getDbSize() / value.size()).isEqualTo(keys + 5);
            assertThat(metric(server, "etcd_mvcc_db_total_size_in_bytes")).isEqualTo(before.getDbSize());
            assertThat(metric(server, "etcd_mvcc_db_total_size_in_use_in_bytes"))
                    .isEqualTo(before.getDbSizeInUse());
            assertThat(metric(server, "quoin_backend_disk_bytes")).isGreaterThan(before.getDbSize());
            server.process().destroyForcibly().waitFor();
        }
        try (Server server = Server.startEmbedded(Server.Kind.QUOIN, data, quota);
                Client client = new Client(server)) {
            StatusResponse after = client.maintenance().status(StatusRequest.getDefaultInstance());
            assertThat(after.getDbSize()).isEqualTo(before.getDbSize());
            assertThat(after.getDbSizeInUse()).isEqualTo(before.getDbSizeInUse());
        }
    }

    private static long metric(Server server, String name) {
        return server.page("/metrics")
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    @Test
    @Tag("long")
    void aValueAboveTheEnginesLimitIsStoredOnVolumesWithLostAndFound() throws Exception {
        Path data = directory.resolve("data");
        Path wal = directory.resolve("wal");
        Files.createDirectories(data.resolve("lost+found"));
        Files.createDirectories(wal.resolve("lost+found"));
        String[] flags = {"--max-request-bytes=" + 10 * MIB, "--wal-dir=" + wal};
        ByteString value = random(9 * MIB);
        try (Server server = Embedded.start(Server.Kind.QUOIN, data, flags);
                Client client = new Client(server)) {
            put(client, value);
            client.maintenance().defragment(DefragmentRequest.getDefaultInstance());
            server.stop();
        }
        try (Server server = Embedded.start(Server.Kind.QUOIN, data, flags);
                Client client = new Client(server)) {
            assertThat(get(client).getKvs(0).getValue()).isEqualTo(value);
            assertThat(server.log()).doesNotContain("rebuild");
            server.stop();
        }
        assertThat(wal.resolve("lost+found")).isDirectory();

        Output written = Etcdutl.run("write-back", "--data-dir=" + data, "--wal-dir=" + wal);
        assertThat(written.status()).as(written.text()).isZero();
        try (Server etcd = Server.start(Server.Kind.ETCD, data, flags);
                Client client = new Client(etcd)) {
            assertThat(get(client).getKvs(0).getValue()).isEqualTo(value);
        }
    }

    @Test
    void aSecondMemberOnTheSameDirectoryIsRefusedAndChangesNothing() throws Exception {
        Path data = directory.resolve("data");
        Path alias = Files.createSymbolicLink(directory.resolve("alias"), Files.createDirectory(data));
        try (Server first = Server.startEmbedded(Server.Kind.QUOIN, data)) {
            String marker = Files.readString(data.resolve("member/snap/backend/active"));
            try (Server second = Server.launch(Server.Kind.QUOIN, alias, Map.of())) {
                assertThat(second.process().waitFor(60, TimeUnit.SECONDS)).isTrue();
                assertThat(second.process().exitValue()).isEqualTo(1);
                assertThat(second.log()).contains("in use by another process").doesNotContain("rebuild", "stacktrace");
            }
            assertThat(data.resolve("member/snap/backend/active")).hasContent(marker);
            assertThat(data.resolve("member/snap/backend/xodus-1")).isNotEmptyDirectory();
            assertThat(first.etcdctl("put", "a", "b").text()).isEqualTo("OK\n");
        }
    }

    /** Root may write anywhere, so there the obstacle is a file in the directory's place. */
    @Test
    void aDataDirectoryThatCannotBeWrittenIsRefusedWithTheReason() throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("r-x------"));
        String reason = "permission denied";
        if (Files.isWritable(data)) {
            Files.delete(data);
            Files.createFile(data);
            reason = "not a directory";
        }
        try (Server server = Server.launch(Server.Kind.QUOIN, data, Map.of())) {
            assertThat(server.process().waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(server.process().exitValue()).isEqualTo(1);
            assertThat(server.log())
                    .contains("cannot access data directory " + data, reason)
                    .doesNotContain("serving client traffic", "socket");
        }
    }

    private static ByteString random(int bytes) {
        byte[] value = new byte[bytes];
        new Random(bytes).nextBytes(value);
        return ByteString.copyFrom(value);
    }

    private static void put(Client client, ByteString value) {
        client.keyValues()
                .put(PutRequest.newBuilder().setKey(KEY).setValue(value).build());
    }

    private static RangeResponse get(Client client) {
        return client.keyValues().range(RangeRequest.newBuilder().setKey(KEY).build());
    }
}
