package dev.quoin.compat.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.Etcdutl;
import dev.quoin.compat.Seeds;
import dev.quoin.compat.Server;
import dev.quoin.env.fixture.Etcdctl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code bin/etcdutl} on Quoin's directories, and Quoin on what it writes. */
class EtcdutlTest {
    @TempDir
    private Path directory;

    static Stream<String> engines() {
        return Seeds.full() ? Stream.of("xodus", "mvstore", "memory") : Stream.of("xodus");
    }

    @ParameterizedTest
    @MethodSource("engines")
    void defragmentsHashesAndBacksUp(String engine) throws IOException {
        Path data = directory.resolve("data");
        Path backup = directory.resolve("backup");
        String backend = "--storage-backend=" + engine;
        try (Server quoin = Server.start(Server.Kind.QUOIN, data, backend, "--snapshot-count=5")) {
            for (int i = 0; i < 12; i++) {
                assertThat(quoin.etcdctl("put", "key", "value-" + i).status()).isZero();
            }
            assertThat(Etcdutl.run("defrag", "--data-dir=" + data).text()).contains("in use");
            quoin.stop();
        }
        done("defrag", "--data-dir=" + data);
        done("backup", "--data-dir=" + data, "--backup-dir=" + backup);
        assertThat(done("hashkv", data + "/member/snap/db")).endsWith(done("hashkv", backup.toString()));
        try (Server quoin = Server.start(Server.Kind.QUOIN, backup, backend, "--force-new-cluster")) {
            assertThat(quoin.etcdctl("get", "key").text()).isEqualTo("key\nvalue-11\n");
            assertThat(quoin.etcdctl("member", "list").text().lines()).hasSize(1);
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
        try (Server quoin = Server.start(Server.Kind.QUOIN, restored)) {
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
        Etcdctl.Output output = Etcdutl.run(arguments);
        assertThat(output.status()).as(output.text()).isZero();
        return output.text();
    }
}
