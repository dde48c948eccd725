package dev.quoin.compat.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.quoin.compat.Embedded;
import dev.quoin.env.LocalDisk;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.EtcdLevel;
import dev.quoin.itests.support.Etcdctl;
import dev.quoin.itests.support.Etcdutl;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code bin/etcdutl} on Quoin's directories, and Quoin on what it writes. */
class EtcdutlTest {
    private static final Release LEVEL = new Release(5);

    @TempDir
    private Path directory;

    @Test
    void defragmentsHashesAndBacksUp() throws IOException {
        defragmentHashAndBackUp("xodus");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mvstore", "memory"})
    @Tag("long")
    void defragmentsHashesAndBacksUpTheOtherEngines(String engine) throws IOException {
        defragmentHashAndBackUp(engine);
    }

    private void defragmentHashAndBackUp(String engine) throws IOException {
        Path data = directory.resolve("data");
        Path backup = directory.resolve("backup");
        String backend = "--storage-backend=" + engine;
        try (Server quoin = Embedded.start(Server.Kind.QUOIN, data, backend, "--snapshot-count=5")) {
            for (int i = 0; i < 12; i++) {
                assertThat(quoin.etcdctl("put", "key", "value-" + i).status()).isZero();
            }
            assertThat(Etcdutl.run("defrag", "--data-dir=" + data).text()).contains("in use");
            quoin.stop();
        }
        done("defrag", "--data-dir=" + data);
        done("backup", "--data-dir=" + data, "--backup-dir=" + backup);
        assertThat(done("hashkv", data + "/member/snap/db")).endsWith(done("hashkv", backup.toString()));
        try (Server quoin = Embedded.start(Server.Kind.QUOIN, backup, backend, "--force-new-cluster")) {
            assertThat(quoin.etcdctl("get", "key").text()).isEqualTo("key\nvalue-11\n");
            assertThat(quoin.etcdctl("member", "list").text().lines()).hasSize(1);
        }
    }

    /** The store is put back to what it was before the last writes, as a kill can leave it. */
    @ParameterizedTest
    @ValueSource(strings = {"xodus", "memory"})
    void aCopyOfAMemberHasTheWritesThatAreOnlyInItsLog(String engine) throws IOException {
        Path data = directory.resolve("data");
        Path store = data.resolve("member/snap");
        Path early = directory.resolve("early");
        String hash;
        try (Server quoin = Server.startEmbedded(Server.Kind.QUOIN, data, "--storage-backend=" + engine)) {
            quoin.print("put", "early", "1");
            quoin.stop();
            Program.output("cp", "-a", store, early);
            quoin.restart();
            quoin.print("put", "late", "2");
            quoin.print("user", "add", "ann:secret");
            hash = quoin.print("endpoint", "hashkv").split(", ", -1)[1].strip();
            quoin.stop();
        }
        new LocalDisk().delete(store);
        Files.move(early, store);
        assertThat(done("hashkv", data.toString())).startsWith(hash + ", 3, ");

        Path wal = Files.move(data.resolve("member/wal"), directory.resolve("wal"));
        assertThat(Etcdutl.run("hashkv", data.toString()))
                .matches(refused -> refused.status() == 1 && refused.text().contains("give the member's --wal-dir"));
        assertThat(done("hashkv", data.toString(), "--wal-dir=" + wal)).startsWith(hash + ", 3, ");
        assertThat(Program.output(
                        Distribution.program("etcdctl"), "snapshot", "status", data, "--wal-dir=" + wal, "-w", "json"))
                .contains("\"revision\":3,");
        Path restored = directory.resolve("restored");
        String target = "--data-dir=" + restored;
        assertThat(Etcdutl.run("snapshot", "restore", data.toString(), target, "--skip-hash-check"))
                .matches(refused -> refused.status() == 1 && refused.text().contains("--source-wal-dir"));
        done("snapshot", "restore", data.toString(), target, "--source-wal-dir=" + wal, "--skip-hash-check");
        assertThat(restored.toFile().list()).containsExactly("member");
        try (Server quoin = Server.startEmbedded(Server.Kind.QUOIN, restored)) {
            assertThat(quoin.print("get", "", "--prefix")).isEqualTo("early\n1\nlate\n2\n");
            assertThat(quoin.print("user", "list")).isEqualTo("ann\n");
        }
    }

    /** Without a snapshot, the memory engine has no checkpoint before the migration. */
    @ParameterizedTest
    @CsvSource({"xodus, 100000", "mvstore, 3", "memory, 100000", "memory, 3"})
    @Tag("long")
    void migratesTheStorageVersionAndV2Keys(String engine, int snapshotCount) throws Exception {
        Path data = directory.resolve("data");
        String[] flags = {"--storage-backend=" + engine, "--snapshot-count=" + snapshotCount, "--enable-v2"};
        boolean stored = !engine.equals("memory") || snapshotCount == 3;
        try (Server quoin = Embedded.start(Server.Kind.QUOIN, LEVEL, data, flags)) {
            for (int i = 0; i < 6; i++) {
                ProcessBuilder set = Etcdctl.process(
                        "--endpoints=" + quoin.endpoint(),
                        "--timeout=60s",
                        "--total-timeout=60s",
                        "set",
                        "/d/k",
                        "v" + i);
                set.environment().put("ETCDCTL_API", "2");
                assertThat(set.start().waitFor()).isZero();
            }
            if (engine.equals("memory") && stored) {
                await().atMost(Duration.ofMinutes(2))
                        .untilAsserted(() ->
                                assertThat(data.resolve("member/snap")).isDirectoryContaining("glob:**.checkpoint"));
            }
            quoin.stop();
        }
        assertThat(done("migrate", "--data-dir=" + data, "--target-version=3.6"))
                .startsWith(stored ? "updated storage version from 3.5 to 3.6" : "There is no database to migrate");
        if (stored) {
            assertThat(done("migrate", "--data-dir=" + data, "--target-version=3.5"))
                    .startsWith("updated storage version from 3.6 to 3.5");
        }
        assertThat(done("migrate-v2", "--data-dir=" + data)).endsWith("finished transforming keys\n");
        if (engine.equals("mvstore")) {
            // No entry of the WAL holds the new keys, and a backend that is lost is still rebuilt with them.
            new LocalDisk().delete(data.resolve("member/snap/backend"));
        }
        try (Server quoin = Embedded.start(Server.Kind.QUOIN, LEVEL, data, flags)) {
            assertThat(quoin.etcdctl("get", "", "--prefix").text()).isEqualTo("/d/k\nv5\n");
            assertThat(quoin.etcdctl("put", "next", "1").status()).isZero();
            quoin.stop();
        }
        if (!stored) {
            assertThat(Etcdutl.run("migrate-v2", "--data-dir=" + data).text()).contains("the WAL has v3 writes");
        }
    }

    @Test
    void theMemoryEngineKeepsKeysThatEtcdctlMigratedBeforeTheFirstSnapshot() throws Exception {
        assumeFalse(EtcdLevel.from3(5), "etcdctl has no migrate");
        Path data = directory.resolve("data");
        try (Server etcd = Server.start(Server.Kind.ETCD, data, "--enable-v2")) {
            ProcessBuilder set = Etcdctl.process(
                    "--endpoints=" + etcd.endpoint(), "--timeout=60s", "--total-timeout=60s", "set", "/k", "v");
            set.environment().put("ETCDCTL_API", "2");
            assertThat(set.start().waitFor()).isZero();
            etcd.stop();
        }
        Etcdctl.print("migrate", "--data-dir=" + data);
        for (int start = 0; start < 2; start++) {
            try (Server quoin = Server.startEmbedded(Server.Kind.QUOIN, data, "--storage-backend=memory")) {
                assertThat(quoin.etcdctl("get", "/k").text()).isEqualTo("/k\nv\n");
            }
        }
    }

    @Test
    void quoinStartsOnARestoredSnapshotWithItsUsersAndARaisedRevision() throws IOException {
        Path snapshot = directory.resolve("snapshot.db");
        Path restored = directory.resolve("restored");
        try (Server etcd = Server.start(Server.Kind.ETCD, directory.resolve("data"))) {
            for (String line : List.of("put a b", "user add root:secret", "user grant-role root root", "auth enable")) {
                assertThat(etcd.etcdctl(line.split(" ", -1)).status()).isZero();
            }
            assertThat(etcd.etcdctl("--user=root:secret", "snapshot", "save", snapshot.toString())
                            .status())
                    .isZero();
        }
        done(
                "snapshot",
                "restore",
                snapshot.toString(),
                "--data-dir=" + restored,
                "--bump-revision=1000000000",
                "--mark-compacted");
        try (Server quoin = Server.startEmbedded(Server.Kind.QUOIN, restored)) {
            String[] root = {"--user=root:secret", "--dial-timeout=60s", "--command-timeout=60s"};
            assertThat(quoin.etcdctl(root[0], root[1], root[2], "get", "", "--prefix", "-w", "fields")
                            .text())
                    .contains("\"Revision\" : 1000000002", "\"Value\" : \"b\"", "\"Count\" : 1");
            assertThat(quoin.etcdctl(root[0], root[1], root[2], "get", "a", "--rev=2")
                            .text())
                    .contains("compacted");
            assertThat(quoin.etcdctl("get", "a").text()).contains("user name is empty");
        }
    }

    private static String done(String... arguments) throws IOException {
        Output output = Etcdutl.run(arguments);
        assertThat(output.status()).as(output.text()).isZero();
        return output.text();
    }
}
