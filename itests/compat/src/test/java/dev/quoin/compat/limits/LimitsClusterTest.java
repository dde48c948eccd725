package dev.quoin.compat.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Links.Fate;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member's limits and sizes follow the cluster through the member's transitions. */
@Tag("long")
class LimitsClusterTest {
    private static final String LIMIT = "_quoin/filters/limits/prefixes//p/";

    @TempDir
    Path directory;

    @Test
    void followsThroughASnapshotARestartOfBundlesAndAPromotion() throws IOException {
        List<Kind> kinds = List.of(Kind.QUOIN, Kind.QUOIN, Kind.QUOIN);
        try (Cluster cluster = Cluster.start(
                directory, kinds, "--compatibility-level=3.6", "--snapshot-count=10", "--snapshot-catchup-entries=5")) {
            Server leader = cluster.member(0);
            Server follower = cluster.member(1);
            cluster.moveLeaderTo(leader);
            leader.print("role", "add", "quoin-filters");
            Cluster.put(leader, LIMIT, "{\"keys\":1000}");
            Cluster.put(leader, "/p/gone", "v");
            awaitPage(follower, "\"keys\":1,\"bytes\":8,\"maxKeys\":1000");

            for (Server other : List.of(leader, cluster.member(2))) {
                cluster.links().setBoth(follower.name(), other.name(), Fate.CUT);
            }
            for (int i = 100; i < 200; i++) {
                Cluster.put(leader, "/p/" + i, "v");
            }
            leader.print("del", "/p/gone");
            Cluster.put(leader, LIMIT, "{\"keys\":101}");
            try (Client client = new Client(leader)) {
                leader.print("compact", Long.toString(client.revision()));
            }
            cluster.links().heal();
            awaitPage(follower, "\"keys\":100,\"bytes\":700,\"maxKeys\":101");
            assertThat(follower.page("/metrics")).containsPattern("etcd_network_snapshot_receive_success.* [1-9]");

            for (String bundle : List.of("mvcc", "limits")) {
                follower.quoin("bundle", "update", bundle);
                awaitPage(follower, "\"keys\":100,");
            }

            cluster.remove(cluster.member(2), leader);
            cluster.forget(cluster.member(2));
            Server learner = cluster.announceLearner(Kind.QUOIN, leader);
            cluster.startAnnounced(learner);
            awaitPage(learner, "\"keys\":100,");
            Cluster.put(follower, "/p/last", "v");
            assertThat(follower.etcdctl("put", "/p/more", "v").text()).contains("101 keys");
            awaitPage(learner, "\"keys\":101,");
            assertThat(learner.print("get", "/p/last", "--consistency=s")).contains("/p/last");

            cluster.promote(learner, leader);
            Await.until("it watches", () -> learner.page("/metrics").contains("mvcc_watcher_total 1\n"));
            assertThat(learner.etcdctl("put", "/p/more", "v").text()).contains("101 keys");
        }
    }

    private static void awaitPage(Server member, String text) {
        member.awaitAnswer("/quoin/limits", text);
    }
}
