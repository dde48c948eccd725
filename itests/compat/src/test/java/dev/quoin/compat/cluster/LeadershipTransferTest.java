package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A leader that is stopped with SIGTERM makes another member the leader, and does not leave the others to find out. */
@Tag("long")
class LeadershipTransferTest {

    /** What etcd's Raft says when it is told to campaign at once. */
    private static final Pattern TOLD =
            Pattern.compile("\"msg\":\"[0-9a-f]+ (\\[term \\d+\\] received MsgTimeoutNow) from");

    private static final int MOVES = 8;
    private static final long BETWEEN_MOVES = 100;

    /** The time-out is longer than a member takes to say that it cannot. */
    private static final Workload.Pace PACE = new Workload.Pace(4, 20_000);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void aLeaderTransfersLeadershipOnSigterm() throws IOException {
        Map<Kind, String> ends = new TreeMap<>();
        for (Kind kind : Kind.values()) {
            Path here = Files.createTempDirectory(directory, kind.toString());
            try (Cluster cluster = Cluster.start(here, List.of(kind, Kind.ETCD, Kind.ETCD))) {
                Server leader = cluster.members().get(0);
                cluster.moveLeaderTo(leader);
                long term = cluster.term();
                String logged = "[term " + term + "] received MsgTimeoutNow";
                leader.stop();
                List<Server> others = cluster.members().subList(1, 3);
                Await.until("another leader", () -> cluster.leader() != leader);
                long count = 0;
                for (Server other : others) {
                    count += other.lines(TOLD).stream().filter(logged::equals).count();
                }
                ends.put(kind, "told " + count + ", terms " + (cluster.term() - term));
            }
        }
        assertThat(ends.get(Kind.QUOIN)).isEqualTo(ends.get(Kind.ETCD)).isEqualTo("told 1, terms 1");
    }

    /** A read that is under way asks the next leader. A write may be lost with a leader, so one of each client may fail at a move. */
    @Test
    void movesOfTheLeadershipFailNoReadAndKeepTheHistoryLinearizable() throws IOException {
        try (Cluster cluster = EmbeddedClusters.start(directory, List.of(Kind.QUOIN, Kind.QUOIN, Kind.QUOIN))) {
            Map<String, Long> refusals = refusalsWhileMoving(cluster);
            assertThat(refusals.keySet()).noneMatch(reason -> reason.startsWith("Get "));
            assertThat(refusals.values().stream().mapToLong(Long::longValue).sum())
                    .as("refused writes: %s", refusals)
                    .isLessThanOrEqualTo(MOVES * Workload.CLIENTS);
        }
    }

    private static Map<String, Long> refusalsWhileMoving(Cluster cluster) throws IOException {
        List<Integer> ports = cluster.members().stream().map(Server::clientPort).toList();
        try (Workload workload = Workload.start("moves", cluster.revision(), 1, PACE, () -> ports)) {
            for (int i = 0; i < MOVES; i++) {
                workload.awaitAcknowledged(BETWEEN_MOVES);
                cluster.moveLeaderTo(cluster.members().get(i % cluster.members().size()));
            }
            workload.awaitChoice();
            workload.finish();
            System.out.printf("%s %s%n", workload, workload.reasons());
            return workload.reasons();
        }
    }
}
