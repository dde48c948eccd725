package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members under load, of which the leader is updated: its ports close for a moment, or it begins again behind them. */
@Tag("long")
final class LeaderPortsTest {
    /** Long: leadership moves because it is transferred, and not because a heartbeat is late. */
    private static final int ELECTION_MILLIS = 5_000;

    @TempDir
    static Path directory;

    private static Cluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = Members.embedThree(directory, ELECTION_MILLIS);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aLeaderTransfersLeadershipBeforeItsPortsCloseAndNoClientWaitsForWhatWasLost() throws IOException {
        try (Load load = new Load(cluster.members().toArray(Server[]::new))) {
            load.awaitMore(50);
            updateLeader(load, "endpoint");
            nothingIsLost(load);
            assertThat(load.unavailable()).noneMatch(text -> text.contains("timed out"));
            for (Server member : cluster.members()) {
                assertThat(member.log()).doesNotContain("the leader's peer URLs refuse connections");
            }
        }
    }

    @Test
    void aLeaderTransfersLeadershipBeforeItBeginsAgain() throws IOException {
        try (Load load = new Load(cluster.members().toArray(Server[]::new))) {
            load.awaitMore(50);
            updateLeader(load, "wal");
            nothingIsLost(load);
        }
    }

    /** Updates a bundle of the leader, in whose log the leadership transfer must have come to its end by then. */
    private static void updateLeader(Load load, String name) throws IOException {
        Server leader = cluster.leader();
        long transfers = transfers(leader);
        leader.quoin(
                "bundle",
                "update",
                name,
                Repacked.version(name, "9.0.0", directory).toString());
        load.awaitMore(50);
        assertThat(transfers(leader)).isEqualTo(transfers + 1);
    }

    private static long transfers(Server member) throws IOException {
        return member.log()
                .lines()
                .filter(line -> line.contains("leadership transfer finished"))
                .count();
    }

    private static void nothingIsLost(Load load) {
        Map<String, String> acknowledged = load.finish();
        assertThat(load.errors()).isEmpty();
        for (int i = 0; i < cluster.members().size(); i++) {
            assertThat(load.stored(i)).containsAllEntriesOf(acknowledged);
        }
    }
}
