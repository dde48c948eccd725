package dev.quoin.archiver.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.archiver.replay.Target;
import dev.quoin.archiver.store.ArchiveFile.Kind;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.RefusedException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What differs in a bucket: it has no lock, and gets no writes from an idle cluster. */
class BucketArchiverTest {

    private static final Duration DAY = Duration.ofDays(1);
    private static final Archiver.Settings SETTINGS = new Archiver.Settings(DAY, null);

    private Simulation simulation;
    private SimulatedCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        simulation = new Simulation(directory);
        simulation.store.bucket = true;
        cluster = simulation.cluster;
        simulation.start(SETTINGS);
        simulation.settle();
    }

    @AfterEach
    void close() throws IOException {
        simulation.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void idleArchiverStopsWhenAnotherTakesOver(boolean unconditional) throws Exception {
        simulation.store.unconditional = unconditional;
        Archiver.Run first = simulation.startBeside(SETTINGS);
        simulation.putAndSettle("pear");
        int writes = simulation.store.writes;

        simulation.assertFenced(first);

        assertThat(simulation.store.writes).isLessThanOrEqualTo(writes + 1);
        simulation.putAndSettle("plum");
        assertThat(simulation.restore(Target.LATEST)).isEqualTo(cluster.keys());
        simulation.assertVerifies();
    }

    @Test
    @Tag("ci")
    void segmentThatIsStoredAfterATakeoverDoesNotJoinTwoHistories() throws Exception {
        simulation.putAndSettle("pear");
        simulation.pass(Duration.ofSeconds(2));
        simulation.steps(1);
        for (int i = 0; i < 6; i++) {
            cluster.put("lost");
        }
        simulation.steps(2);
        Archiver.Run paused = simulation.startBeside(SETTINGS);
        cluster.force(6);
        simulation.settle();
        assertThat(simulation.state().timeline()).isEqualTo(1);

        simulation.assertFenced(paused);

        assertThat(simulation.catalog().superseded()).hasSize(1);
        assertThat(simulation.restore(Target.LATEST)).isEqualTo(cluster.keys()).doesNotContainKey("lost");
        simulation.pass(DAY);
        simulation.settle();
        simulation.pass(Duration.ofDays(8));
        simulation.settle();
        assertThat(simulation.catalog().superseded()).isEmpty();
        assertThat(simulation.restore(Target.LATEST)).isEqualTo(cluster.keys());
    }

    @Test
    void archiverThatWasReplacedDeletesNothing() throws Exception {
        simulation.pass(DAY);
        simulation.putAndSettle("pear");
        Archiver.Run first = simulation.startBeside(new Archiver.Settings(DAY, Duration.ofDays(30)));
        simulation.settle();
        simulation.pass(Duration.ofDays(20));
        simulation.store.full = true;

        simulation.assertFenced(first);

        assertThat(simulation.catalog().all(Kind.BASE)).hasSize(2);
    }

    @Test
    void archiverOfAnotherClusterDoesNotTakeOver() throws Exception {
        Manifest before = simulation.catalog().manifest().orElseThrow();
        cluster.restore(0, 0xb);
        simulation.start(SETTINGS);
        assertThatThrownBy(() -> simulation.steps(1)).hasMessageContaining("--accept-cluster=b");
        assertThat(simulation.catalog().manifest()).contains(before);
    }

    @Test
    void expiryByHandLeavesTheArchiverRunning() throws Exception {
        simulation.pass(DAY);
        simulation.putAndSettle("pear");
        Retention.newest(simulation.store, simulation.catalog(), 1, Assertions::fail)
                .orElseThrow()
                .prune(simulation.store);
        simulation.putAndSettle("plum");
        assertThat(simulation.catalog().all(Kind.BASE)).hasSize(1);
        simulation.assertVerifies();
    }

    @Test
    void timeAfterTheLastWriteIsRefusedUntilTheArchiverHasRecordedIt() throws Exception {
        simulation.putAndSettle("pear");
        simulation.pass(Duration.ofHours(3));
        simulation.steps(10);
        Target idle = new Target(Target.Kind.TIME, simulation.trueTime() - 5_000);
        Target later = new Target(Target.Kind.TIME, simulation.trueTime() + 60_000);

        assertThatThrownBy(() -> simulation.restore(idle)).hasMessageContaining("restore the latest point");
        assertThatThrownBy(() -> simulation.restore(later)).isInstanceOf(RefusedException.class);

        simulation.stop();
        simulation.pass(DAY);
        simulation.messages.clear();
        assertThat(simulation.restore(idle)).isEqualTo(cluster.keys());
        assertThat(simulation.messages).isEmpty();
        assertThatThrownBy(() -> simulation.restore(later)).hasMessageContaining("the archive ends before it");
    }
}
