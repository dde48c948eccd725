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
    private static final int KILLS = 3;
    private static final int WINDOW_MILLIS = 250;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void aMemberOfTheSameKindGetsFilesAndOneOfEtcdABboltFile() throws IOException {
        try (Cluster cluster = Cluster.start(directory, List.of(Kind.QUOIN), "--snapshot-count=1000")) {
            Server leader = cluster.members().get(0);
            Preload.write(leader);
            Server same = cluster.add(Kind.QUOIN, leader);
            Preload.requireAll(same);
            assertThat(transfers(cluster, same)).containsOnly(FILES).isNotEmpty();
            Server other = cluster.add(Kind.ETCD, leader);
            Preload.requireAll(other);
            assertThat(transfers(cluster, other)).contains(DATABASE);
            cluster.hash();
        }
    }

    @Test
    void aMemberTakesTheDatabaseOfAnEtcdLeader() throws IOException {
        try (Cluster cluster =
                Cluster.start(directory, List.of(Kind.ETCD), "--snapshot-count=1000", "--log-level=debug")) {
            Server leader = cluster.members().get(0);
            Preload.write(leader);
            // etcd cuts its log in its own time, and 3.6 tells it for debugging only; until then a new member gets the
            // entries.
            Await.until("a log that is cut", () -> leader.printed("compacted Raft logs"));
            Server quoin = cluster.add(Kind.QUOIN, leader);
            Preload.requireAll(quoin);
            assertThat(quoin.printed("\"applied snapshot\"")).as(quoin.log()).isTrue();
            cluster.hash();
        }
    }

    @Test
    void aKillAtAnyMomentOfTheTakingOverIsMadeGood() throws IOException {
        long seed = Seeds.one();
        Random random = new Random(seed);
        try (Cluster cluster =
                Cluster.start(directory, List.of(Kind.QUOIN, Kind.QUOIN, Kind.QUOIN), "--snapshot-count=1000")) {
            Preload.write(cluster.members().get(0));
            Server leader = cluster.leader();
            Server victim = another(cluster, leader);
            IntPredicate due = Seeds.rounds(KILLS);
            for (int i = 0; due.test(i); i++) {
                int transfers = transfers(cluster, victim).size();
                victim.kill();
                victim.wipe();
                cluster.remove(victim, leader);
                cluster.addAgain(victim, leader, false);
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

    private static Server another(Cluster cluster, Server one) {
        return cluster.members().stream()
                .filter(member -> member != one)
                .findFirst()
                .orElseThrow();
    }
}
