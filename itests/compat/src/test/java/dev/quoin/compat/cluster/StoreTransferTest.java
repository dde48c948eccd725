package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Seeds;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** What the log has left behind gets the leader's store as it lies on disk, or a bbolt file where it is another kind. */
@Tag("long")
class StoreTransferTest {

    private static final Pattern FORM = Pattern.compile("\"form\":\"([^\"]+)\"");
    private static final String FILES = "application/x-quoin-store";
    private static final String DATABASE = "application/octet-stream";
    private static final int KILLS = 2;
    private static final int WINDOW_MILLIS = 250;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    /** The third member is killed at some moment of its transfer, or soon after. */
    @Test
    void quoinGetsFilesAlsoAcrossAKillAndEtcdABboltFile() throws IOException {
        try (Cluster cluster =
                EmbeddedClusters.startWithProcess("m3", directory, List.of(Kind.QUOIN), "--snapshot-count=1000")) {
            Server leader = cluster.members().get(0);
            Preload.write(leader);
            Server same = cluster.add(Kind.QUOIN, leader);
            Preload.requireAll(same);
            assertThat(transfers(cluster, same)).containsOnly(FILES).isNotEmpty();

            killWhileItReceives(cluster, leader);

            Server other = cluster.add(Kind.ETCD, leader);
            Preload.requireAll(other);
            assertThat(transfers(cluster, other)).contains(DATABASE);
            cluster.hash();
        }
    }

    private static void killWhileItReceives(Cluster cluster, Server through) throws IOException {
        long seed = Seeds.one();
        Random random = new Random(seed);
        Server victim = cluster.newMember(Kind.QUOIN);
        IntPredicate due = Seeds.rounds(KILLS);
        try {
            for (int i = 0; due.test(i); i++) {
                if (i > 0) {
                    victim.kill();
                    victim.wipe();
                    cluster.remove(victim, through);
                }
                int transfers = transfers(cluster, victim).size();
                cluster.addAgain(victim, through, false);
                Await.until("a transfer", () -> transfers(cluster, victim).size() > transfers);
                Await.millis(random.nextInt(WINDOW_MILLIS));
                victim.kill();
                victim.launch();
                cluster.awaitServing(victim);
                Cluster.put(victim, "after", "kill " + i);
                cluster.hash();
            }
            Preload.requireAll(victim);
        } catch (IOException | AssertionError e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        }
    }

    /** In what form the others have sent a store: any of them may have led. */
    private static List<String> transfers(Cluster cluster, Server receiver) throws IOException {
        List<String> forms = new ArrayList<>();
        for (Server member : cluster.members()) {
            forms.addAll(member == receiver ? List.of() : member.lines(FORM));
        }
        return forms;
    }
}
