package dev.quoin.compat.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.Embedded;
import dev.quoin.compat.State;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.EtcdLevel;
import dev.quoin.itests.support.Etcdutl;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code etcdutl write-back} makes of a member's directory is what etcd goes on from. */
@Tag("long")
class WriteBackTest {

    @TempDir
    private Path directory;

    /** With the large snapshot count the log holds everything, and no database is written. */
    @ParameterizedTest
    @CsvSource({"xodus, 50", "memory, 100000"})
    void etcdGoesOn(String backend, int snapshotCount) throws IOException {
        Path data = directory.resolve("data");
        State before;
        try (Server quoin = Embedded.start(
                        Server.Kind.QUOIN, data, "--storage-backend=" + backend, "--snapshot-count=" + snapshotCount);
                Client client = new Client(quoin)) {
            Workload.write(client);
            before = State.above(quoin, 0);
            Output refused = Etcdutl.writeBack(data, EtcdLevel.NAME);
            assertThat(refused.status()).isEqualTo(1);
            assertThat(refused.text()).contains("in use");
            quoin.stop();
        }
        if (backend.equals("memory") && !EtcdLevel.from3(6)) {
            assertThat(Etcdutl.writeBack(data, "3.7").text()).contains("v2 entries, which etcd 3.7 cannot read");
        }
        Output done = Etcdutl.writeBack(data, EtcdLevel.NAME);
        assertThat(done.status()).as(done.text()).isZero();
        assertThat(data.resolve("member/snap/backend")).doesNotExist();
        assertThat(goOn(Server.Kind.ETCD, data)).isEqualTo(before);
        assertThat(Etcdutl.writeBack(data, EtcdLevel.NAME).text()).contains("already in etcd's format");
        assertThat(goOn(Server.Kind.QUOIN, data)).isEqualTo(before);
    }

    @Test
    void aLogInADirectoryOfItsOwnIsTakenOverAndGivenBack() throws IOException {
        Path data = directory.resolve("data");
        String log = "--wal-dir=" + directory.resolve("log");
        State before;
        try (Server etcd = Server.start(Server.Kind.ETCD, data, log)) {
            etcd.etcdctl("put", "a", "b");
            before = State.above(etcd, 0);
            etcd.stop();
        }
        assertThat(goOn(Server.Kind.QUOIN, data, log)).isEqualTo(before);
        String[] command = {"write-back", "--data-dir=" + data, "--target-version=" + EtcdLevel.NAME, log};
        assertThat(Etcdutl.run(command[0], command[1], command[2]).text()).contains("check --data-dir and --wal-dir");
        Output done = Etcdutl.run(command);
        assertThat(done.status()).as(done.text()).isZero();
        assertThat(goOn(Server.Kind.ETCD, data, log)).isEqualTo(before);
    }

    @Test
    void aVersionBelowTheClustersIsRefused() throws IOException {
        Path data = directory.resolve("data");
        State before;
        try (Server etcd = Server.start(Server.Kind.ETCD, data)) {
            etcd.etcdctl("put", "a", "b");
            before = State.above(etcd, 0);
            etcd.stop();
        }
        String[] raised = {"--compatibility-level=3.5"};
        try (Server quoin = Embedded.start(Server.Kind.QUOIN, data, raised)) {
            quoin.awaitAnswer("/version", "\"etcdcluster\":\"3.5.0\"");
            quoin.stop();
        }
        Output refused = Etcdutl.writeBack(data, "3.4");
        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.text()).contains("the cluster version is 3.5, which etcd 3.4 does not support");
        try (Server quoin = Embedded.start(Server.Kind.QUOIN, data, raised)) {
            assertThat(State.above(quoin, 0)).isEqualTo(before);
        }
    }

    private static State goOn(Server.Kind kind, Path data, String... options) throws IOException {
        try (Server server = Embedded.start(kind, data, options)) {
            State state = State.above(server, 0);
            server.stop();
            return state;
        }
    }
}
