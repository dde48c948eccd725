package dev.quoin.compat.cluster;

import static dev.quoin.itests.support.Server.Kind.ETCD;
import static dev.quoin.itests.support.Server.Kind.QUOIN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Etcdutl;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores three members as etcd's scripts do: separately, with a token, and without an option for the revision. */
class RestoredClusterTest {
    /** The snapshot is at revision 3. */
    private static final long OF_THE_RESTORE = 1_000_000_003;

    private static Path snapshot;

    @TempDir
    Path directory;

    @BeforeAll
    static void saveASnapshot(@TempDir Path source) throws IOException {
        snapshot = source.resolve("snapshot.db");
        try (Server etcd = Server.start(ETCD, source.resolve("data"))) {
            String lease = etcd.etcdctl("lease", "grant", "600").text().split(" ", -1)[1];
            done(etcd.etcdctl("put", "pear", "saved"));
            done(etcd.etcdctl("put", "leased", "saved", "--lease=" + lease));
            done(etcd.etcdctl("snapshot", "save", snapshot.toString()));
        }
    }

    @Test
    void noRestoreGivesOutARevisionAgain() throws IOException {
        try (Cluster cluster = Cluster.of(directory, List.of(QUOIN, QUOIN, QUOIN), Server::embedded)) {
            Path later = directory.resolve("later.db");
            long seen = 0;
            for (Path file : List.of(snapshot, later, snapshot)) {
                restore(cluster, file);
                cluster.start();
                assertThat(cluster.revision()).isGreaterThan(seen);
                assertThat(done(cluster.member(1).etcdctl("get", "pear"))).isEqualTo("pear\nsaved\n");
                assertThat(cluster.member(2)
                                .etcdctl("get", "pear", "--rev=" + (seen + 1))
                                .text())
                        .contains("compacted");
                done(cluster.member(0).etcdctl("snapshot", "save", later.toString()));
                Cluster.put(cluster.member(2), "pear", "lost");
                cluster.hash();
                seen = cluster.revision();
            }

            cluster.member(0).restart();
            assertThat(cluster.revision()).as("after a restart").isEqualTo(seen);
        }
    }

    @Test
    void aLateMemberThatIsEtcdGetsTheRaisedRevision() throws IOException {
        try (Cluster cluster = Cluster.of(directory, List.of(QUOIN, QUOIN, ETCD), Server::embedded)) {
            restore(cluster, snapshot);
            Server first = cluster.member(0).launch();
            cluster.awaitServing(cluster.member(1).launch());
            assertThat(cluster.revision()).isGreaterThan(100 * OF_THE_RESTORE);

            // The leader's leases have been opened anew with its keys, and must still expire.
            String lease = done(first.etcdctl("lease", "grant", "1")).split(" ", -1)[1];
            Await.until(
                    "the lease's end",
                    () -> !done(first.etcdctl("lease", "list")).contains(lease));
            assertThat(done(first.etcdctl("get", "leased"))).isEqualTo("leased\nsaved\n");

            cluster.awaitServing(cluster.member(2).launch());
            Cluster.put(cluster.member(2), "pear", "new");
            cluster.hash();
        }
    }

    @Test
    void aClusterWithARunningEtcdKeepsTheRevisionOfTheRestore() throws IOException {
        try (Cluster cluster = Cluster.of(directory, List.of(ETCD, QUOIN, QUOIN), Server::embedded)) {
            restore(cluster, snapshot);
            cluster.start();
            Cluster.put(cluster.member(1), "pear", "new");
            assertThat(cluster.hash()).endsWith(" at revision " + (OF_THE_RESTORE + 1));
        }
    }

    private static void restore(Cluster cluster, Path file) throws IOException {
        String members = cluster.members().stream()
                .map(member -> member.name() + "=" + member.peerUrl())
                .collect(Collectors.joining(","));
        for (Server member : cluster.members()) {
            if (Files.exists(member.data())) {
                member.stop();
                member.wipe();
            }
            done(Etcdutl.run(
                    "snapshot",
                    "restore",
                    file.toString(),
                    "--name=" + member.name(),
                    "--data-dir=" + member.data(),
                    "--initial-cluster=" + members,
                    "--initial-cluster-token=restored",
                    "--initial-advertise-peer-urls=" + member.peerUrl()));
        }
    }

    private static String done(Output output) {
        assertThat(output.status()).as(output.text()).isZero();
        return output.text();
    }
}
