package dev.quoin.archiver.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.archiver.replay.Target;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveFile.Kind;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.DirectoryStore;
import dev.quoin.archiver.store.Segments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an archiver does, and says, when the history, a clock or the disk changes. */
class ArchiverTest {

    private static final Duration DAY = Duration.ofDays(1);
    private static final Archiver.Settings STORED = new Archiver.Settings(DAY, null);

    private Simulation simulation;
    private SimulatedCluster cluster;

    @BeforeEach
    void create(@TempDir Path directory) throws IOException {
        simulation = new Simulation(directory);
        cluster = simulation.cluster;
    }

    @AfterEach
    void close() throws IOException {
        simulation.close();
    }

    private void start(Archiver.Settings settings) throws Exception {
        simulation.start(settings);
        simulation.settle();
    }

    @Test
    void forcedClusterWithTheSameIndexAndTermBeginsATimeline() throws Exception {
        start(STORED);
        simulation.putAndSettle("pear");
        simulation.putAndSettle("lost");
        Map<String, String> before = cluster.keys();
        Target both = new Target(Target.Kind.REVISION, cluster.revision());
        cluster.force(1);
        start(STORED);

        assertThat(simulation.state().timeline()).isEqualTo(2);
        assertThat(simulation.messages).anyMatch(line -> line.contains("beginning timeline 2"));
        assertThat(simulation.catalog().held()).containsExactly(1);
        assertThat(simulation.restore(Target.LATEST.in(2)))
                .isEqualTo(cluster.keys())
                .doesNotContainKey("lost");
        assertThatThrownBy(() -> simulation.restore(both)).hasMessageContaining("is in the timelines 1, 2");
        assertThat(simulation.restore(both.in(1))).isEqualTo(before);
        assertThat(simulation.restore(both.in(2))).isEqualTo(cluster.keys());
        assertThat(simulation.restore(new Target(Target.Kind.REVISION, 3))).containsKey("pear");
        assertThat(simulation.messages).last().asString().contains("is in timeline 1, which has ended");
        simulation.assertVerifies();
    }

    @Test
    void forcedClusterThatLostNothingContinuesTheTimeline() throws Exception {
        start(STORED);
        simulation.putAndSettle("pear");
        cluster.force(0);
        simulation.settle();
        assertThat(simulation.state().timeline()).isEqualTo(1);
        assertThat(simulation.restore(Target.LATEST)).isEqualTo(cluster.keys());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void baseThatIsAheadOfTheLogOutlivesAnElectionButNotAForcedCluster(boolean forced) throws Exception {
        start(STORED);
        simulation.pass(DAY);
        for (int i = 0; i < 12; i++) {
            cluster.put("k" + i);
        }
        simulation.messages.clear();
        simulation.steps(1);
        if (forced) {
            cluster.force(1);
        } else {
            cluster.elect();
        }
        simulation.settle();

        assertThat(simulation.messages)
                .filteredOn("taking a base snapshot"::equals)
                .hasSize(forced ? 2 : 1);
        assertThat(simulation.messages)
                .filteredOn(line -> line.startsWith("discarding the base"))
                .hasSize(forced ? 1 : 0);
        assertThat(simulation.restore(Target.LATEST)).isEqualTo(cluster.keys());
        simulation.assertVerifies();
    }

    @Test
    void logThatCannotBeComparedBeginsATimeline() throws Exception {
        start(STORED);
        cluster.login();
        simulation.settle();
        cluster.elect();
        cluster.compact();
        simulation.settle();
        assertThat(simulation.catalog().timeline(1).ending().orElseThrow()).contains("to prove");
    }

    @Test
    void latestIsNotTakenFromATimelineThatHasEnded() throws Exception {
        start(STORED);
        simulation.putAndSettle("lost");
        cluster.force(1);
        simulation.steps(1);
        assertThatThrownBy(() -> simulation.restore(Target.LATEST))
                .hasMessageContaining("timeline 2 has no base snapshot");
    }

    @ParameterizedTest
    @CsvSource({"-8, 8 days behind", "400, 400 days ahead of"})
    void wrongClockDeletesNothingAndIsNamed(int days, String words) throws Exception {
        start(new Archiver.Settings(Duration.ofSeconds(1), null));
        simulation.putAndSettle("before");
        long before = simulation.trueTime();
        Map<String, String> keys = cluster.keys();
        simulation.steps(4);
        cluster.clockOffset(Duration.ofDays(days).toMillis());
        simulation.putAndSettle("during");
        simulation.pass(DAY);
        simulation.putAndSettle("during");
        long during = simulation.trueTime();
        cluster.clockOffset(0);
        simulation.putAndSettle("after");

        assertThat(simulation.messages)
                .anyMatch(line -> line.contains(words))
                .anyMatch(line -> line.contains("agrees with this machine's again"));
        assertThat(simulation.restore(new Target(Target.Kind.REVISION, 2))).containsOnlyKeys("first");
        assertThatThrownBy(() -> simulation.restore(new Target(Target.Kind.TIME, during)))
                .hasMessageContainingAll("wrong by " + Math.abs(days) + " days", "restore by revision");
        if (days > 0) {
            assertThat(simulation.restore(new Target(Target.Kind.TIME, before))).isEqualTo(keys);
        }
        simulation.assertVerifies();
    }

    @Test
    void clockThatWasSetBackWhileTheArchiverWasStoppedIsNamed() throws Exception {
        start(STORED);
        cluster.clockOffset(DAY.toMillis());
        cluster.put("ahead");
        cluster.clockOffset(0);
        simulation.pass(Duration.ofMinutes(1));
        start(STORED);
        simulation.putAndSettle("pear");
        assertThatThrownBy(() -> simulation.restore(new Target(Target.Kind.TIME, simulation.trueTime() - 3_000)))
                .hasMessageContainingAll("a clock was wrong", "24 hours", "it is revision 4");
    }

    @Test
    void clocksThatAreSetTogetherDeleteNothing() throws Exception {
        start(STORED);
        simulation.clockOffset = Duration.ofDays(30).toMillis();
        cluster.clockOffset(simulation.clockOffset);
        simulation.putAndSettle("pear");
        assertThat(simulation.messages).anyMatch(line -> line.contains("clock was set forward by 30 days"));
        assertThat(simulation.catalog().clockError(simulation.trueTime())).isPresent();
        assertThat(bases()).extracting(ArchiveFile::revision).containsExactly(2L);
    }

    @Test
    void retentionIsKeptThroughARestart() throws Exception {
        start(new Archiver.Settings(DAY, Duration.ofDays(30)));
        takeBases(2);
        start(STORED);
        simulation.pass(Duration.ofDays(20));
        simulation.settle();
        assertThat(bases()).hasSize(3);
        simulation.pass(Duration.ofDays(11));
        simulation.settle();
        assertThat(bases()).hasSize(1);
    }

    @Test
    void fullDiskIsPruned() throws Exception {
        start(STORED);
        takeBases(2);
        simulation.store.full = true;
        simulation.start(new Archiver.Settings(DAY, Duration.ofSeconds(1)));
        simulation.steps(3);
        assertThat(bases()).hasSize(1);
        simulation.store.full = false;
        simulation.settle();
        simulation.assertVerifies();
    }

    @Test
    void pruningThatCouldNotBeRecordedIsRepeatedSoon() throws Exception {
        start(STORED);
        takeBases(1);
        simulation.store.full = true;
        simulation.pass(Duration.ofDays(8));
        simulation.steps(1);
        assertThat(bases()).hasSize(1);
        simulation.store.full = false;
        simulation.settle();
        simulation.assertVerifies();
    }

    @Test
    void baseForAClockThatWentBackIsTakenAgainAfterAFailure() throws Exception {
        start(STORED);
        simulation.putAndSettle("pear");
        simulation.temporaryFilesFail = true;
        cluster.clockOffset(-DAY.toMillis());
        simulation.steps(6);
        assertThat(simulation.state().problem()).contains("cannot take a base snapshot");
        simulation.temporaryFilesFail = false;
        simulation.settle();
        assertThat(bases()).hasSize(2);
    }

    @Test
    void nothingExpiresWhileTheClusterIsDown() throws Exception {
        start(STORED);
        takeBases(1);
        simulation.pass(Duration.ofHours(1));
        simulation.steps(1);
        long idle = simulation.trueTime() - 1_000;
        cluster.down(true);
        simulation.steps(1);
        simulation.pass(Duration.ofDays(30));
        simulation.steps(3);
        assertThat(bases()).hasSize(2);
        assertThat(simulation.restore(new Target(Target.Kind.TIME, idle))).isEqualTo(cluster.keys());
    }

    @Test
    void idleClusterCausesNoWritesToABucketAndIsToldFromAStuckArchiver() throws Exception {
        simulation.store.bucket = true;
        start(STORED);
        simulation.putAndSettle("pear");
        // The last write is followed by one base, and by the expiry of the base before it.
        for (int days : List.of(1, 8)) {
            simulation.pass(Duration.ofDays(days));
            simulation.settle();
        }
        int writes = simulation.store.writes;
        for (int day = 0; day < 10; day++) {
            simulation.pass(DAY);
            simulation.steps(5);
        }
        assertThat(simulation.store.writes).isEqualTo(writes);
        assertThat(staleness()).isEmpty();

        cluster.put("plum");
        assertThat(staleness()).isEmpty();
        simulation.pass(Duration.ofMinutes(10));
        assertThat(staleness().orElseThrow()).contains("stuck", "10 minutes ago");
        cluster.force(2);
        assertThat(staleness().orElseThrow()).contains("does not continue");
        cluster.down(true);
        assertThat(staleness().orElseThrow()).contains("did not say whether it is idle");
    }

    @Test
    void archiveIsStaleUntilAGapIsFollowedByABase() throws Exception {
        start(STORED);
        cluster.put("dropped");
        cluster.put("kept");
        cluster.compact();
        simulation.steps(1);
        assertThat(simulation.state().gaps()).isEqualTo(1);
        assertThat(staleness()).isEmpty();

        simulation.pass(Duration.ofMinutes(10));
        assertThat(staleness()).get().asString().contains("no base snapshot since the gap");

        simulation.settle();
        assertThat(staleness()).isEmpty();
    }

    @Test
    void directoryServesATimeOfAnIdleClusterButNotOfAKilledArchiver() throws Exception {
        start(STORED);
        simulation.putAndSettle("pear");
        simulation.pass(Duration.ofHours(1));
        long idle = simulation.trueTime();
        simulation.steps(10);
        simulation.kill();
        simulation.pass(Duration.ofHours(1));
        simulation.messages.clear();

        assertThat(simulation.restore(new Target(Target.Kind.TIME, idle))).isEqualTo(cluster.keys());
        assertThat(simulation.messages).isEmpty();
        assertThatThrownBy(() -> simulation.restore(new Target(Target.Kind.TIME, idle + 60_000)))
                .hasMessageContaining("the archive ends before it");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void releasedArchiveOfFormat2IsRestoredAndContinued(boolean bucket) throws Exception {
        simulation.store.bucket = bucket;
        DirectoryStore released = new DirectoryStore(Path.of("testdata/format2"));
        for (String name : released.list()) {
            Files.copy(
                    released.directory().resolve(name),
                    simulation.directory.directory().resolve(name));
        }
        Target kept = new Target(Target.Kind.REVISION, 34);
        assertThat(simulation.restore(kept)).containsEntry("/kept", "before");
        simulation.assertVerifies();

        Catalog catalog = Catalog.read(released);
        ArchiveFile base = catalog.files(Kind.BASE).get(0);
        cluster.load(
                released.directory().resolve(base.name()),
                base,
                Segments.read(released, catalog.files(Kind.LOG).get(0)));
        start(STORED);
        simulation.putAndSettle("pear");

        assertThat(simulation.state().timeline()).isEqualTo(1);
        assertThat(bases()).containsExactly(base);
        assertThat(simulation.restore(kept)).containsEntry("/kept", "before");
        assertThat(simulation.restore(Target.LATEST)).containsKey("pear").doesNotContainKey("/kept");
        simulation.assertVerifies();
    }

    private void takeBases(int count) throws Exception {
        for (int i = 0; i < count; i++) {
            simulation.pass(DAY);
            simulation.putAndSettle("pear");
        }
    }

    private List<ArchiveFile> bases() throws IOException {
        return simulation.catalog().all(Kind.BASE);
    }

    private Optional<String> staleness() throws IOException {
        return Staleness.check(simulation.catalog(), simulation.client, Duration.ofMinutes(1), simulation.trueTime());
    }
}
