package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A follower of etcd gets the entries that a leader of Quoin no longer has in memory. */
class CatchUpFromWalTest {

    /** More than the leader's cache of 8 MiB. */
    private static final int MISSED_BYTES = 12_000_000;

    /** More than a segment of the leader's WAL. The follower's release makes no difference to that, so only the newest misses as much. */
    private static final int MISSED_BYTES_OF_NEWEST = 80_000_000;

    private static final int LARGE_BYTES = 500_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @ParameterizedTest
    @MethodSource("dev.quoin.itests.support.Release#tested")
    void anEtcdCatchesUpFromTheWalWithoutASnapshot(Release release) throws IOException {
        int missed = release.equals(Release.NEWER.getLast()) ? MISSED_BYTES_OF_NEWEST : MISSED_BYTES;
        try (Cluster cluster = Cluster.of(
                        directory,
                        List.of(Kind.QUOIN),
                        member -> member.alwaysEmbedded()
                                .at(release)
                                .flags("--snapshot-count=20", "--strict-reconfig-check=false"))
                .start()) {
            Server leader = cluster.member(0);
            // A follower gets the entries while they are smaller than the store.
            write(leader, "before", missed / 12);
            // As a learner, because the leader must go on without it.
            Server etcd = cluster.announceLearner(Kind.ETCD, leader);
            cluster.startAnnounced(etcd);
            etcd.awaitLine("published local member to cluster through raft");
            etcd.stop();

            write(leader, "missed", missed);
            Await.until("a snapshot of the leader", () -> leader.printed("saved snapshot"));
            etcd.launch();
            cluster.promote(etcd, leader);
            cluster.awaitServing(etcd);

            cluster.hash();
            assertThat(leader.wholeLog()).contains("sending entries from the WAL");
            assertThat(leader.wholeLog())
                    .doesNotContain("sending database snapshot", "cannot read entries from the WAL");
        }
    }

    private static void write(Server member, String prefix, int bytes) {
        try (Client client = new Client(member)) {
            for (int i = 0; i < bytes / LARGE_BYTES; i++) {
                client.put(prefix + i, Character.toString('a' + i % 26).repeat(LARGE_BYTES));
                client.put("small" + i % 5, "v" + i);
            }
        }
    }
}
