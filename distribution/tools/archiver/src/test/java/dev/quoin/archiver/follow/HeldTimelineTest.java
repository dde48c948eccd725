package dev.quoin.archiver.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.archiver.replay.Target;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveFile.Kind;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.RefusedException;
import dev.quoin.client.Client;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster that starts again without some or all of its data. */
class HeldTimelineTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final Archiver.Settings SETTINGS = new Archiver.Settings(DAY, null);

    private Simulation simulation;
    private SimulatedCluster cluster;
    private FaultyStore store;

    @BeforeEach
    void create(@TempDir Path directory) throws IOException {
        simulation = new Simulation(directory);
        cluster = simulation.cluster;
        store = simulation.store;
    }

    @AfterEach
    void close() throws IOException {
        simulation.close();
    }

    private void start(Archiver.Settings settings) throws Exception {
        simulation.start(settings);
        simulation.settle();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lastStateBeforeAnEmptyRestartIsNamedAndExpiresOnlyByHand(boolean ofFormat3) throws Exception {
        start(SETTINGS);
        simulation.pass(DAY);
        simulation.putAndSettle("pear");
        simulation.putAndSettle("plum");
        Map<String, String> precious = cluster.keys();
        cluster.wipe();
        simulation.settle();
        Path manifest = simulation.directory.directory().resolve(Manifest.NAME);
        if (ofFormat3) {
            Files.writeString(
                    manifest,
                    Files.readString(manifest).replace(",\"held\":[1]", "").replace("\"format\":4", "\"format\":3"));
            assertThat(Manifest.read(store).orElseThrow().held()).isEmpty();
            simulation.restart();
        }
        for (int i = 0; i < 4; i++) {
            assertThatThrownBy(() -> simulation.restore(Target.LATEST))
                    .hasMessageContainingAll("may lack data of timeline 1, which ends with revision 4", "--timeline");
            simulation.pass(Duration.ofDays(8));
            simulation.putAndSettle("new");
        }
        Retention.newest(store, simulation.catalog(), 1, Assertions::fail)
                .orElseThrow()
                .prune(store);
        assertThat(simulation.catalog().all(Kind.BASE))
                .extracting(ArchiveFile::revision)
                .containsExactly(3L, 6L);
        assertThat(simulation.restore(Target.LATEST.in(1))).isEqualTo(precious);
        assertThat(simulation.restore(new Target(Target.Kind.REVISION, 6))).isEqualTo(cluster.keys());
        assertThat(simulation.messages).last().asString().contains("may lack data of timeline 1");
        assertThat(manifest).content().contains("\"format\":4");
        simulation.assertVerifies();

        for (int timeline : List.of(0, 2, 3)) {
            assertThatThrownBy(() -> Retention.dropping(store, simulation.catalog(), timeline))
                    .isInstanceOf(RefusedException.class);
        }
        Retention.dropping(store, simulation.catalog(), 1).prune(store);
        assertThat(simulation.restore(Target.LATEST)).isEqualTo(cluster.keys());
        assertThat(Manifest.read(store).orElseThrow().held()).isEmpty();
        simulation.assertVerifies();
    }

    @Test
    void emptyClusterThatHasPassedTheOldRevisionIsHeldToo() throws Exception {
        start(SETTINGS);
        Map<String, String> precious = cluster.keys();
        cluster.wipe();
        cluster.put("new");
        start(SETTINGS);
        simulation.pass(Duration.ofDays(8));
        simulation.putAndSettle("newer");
        assertThat(simulation.restore(Target.LATEST.in(1))).isEqualTo(precious);
        assertThatThrownBy(() -> simulation.restore(Target.LATEST)).hasMessageContaining("--timeline");
    }

    /** The restored cluster begins with a far higher revision than the archive has. */
    private void restoreWithABump(long clusterId) {
        for (int i = 0; i < 20; i++) {
            cluster.put("bump");
        }
        cluster.restore(0, clusterId);
    }

    private void assertFirstTimelineIsHeld(Map<String, String> precious) throws Exception {
        simulation.settle();
        for (int i = 0; i < 2; i++) {
            simulation.pass(Duration.ofDays(8));
            simulation.putAndSettle("new");
        }
        assertThat(simulation.restore(Target.LATEST.in(1))).isEqualTo(precious);
        assertThat(simulation.restore(Target.LATEST.in(2))).isEqualTo(cluster.keys());
        assertThatThrownBy(() -> simulation.restore(Target.LATEST)).hasMessageContaining("--timeline");
    }

    @ParameterizedTest
    @CsvSource({"7, false", "7, true", "11, false"})
    void runningArchiverFollowsABumpedRestoreAndHoldsTheTimelineBefore(long clusterId, boolean gap) throws Exception {
        start(SETTINGS);
        simulation.putAndSettle("pear");
        Map<String, String> precious = cluster.keys();
        restoreWithABump(clusterId);
        if (gap) {
            for (int i = 0; i < 5; i++) {
                cluster.put("dropped");
            }
            cluster.compact();
        }
        assertFirstTimelineIsHeld(precious);
    }

    @Test
    void bumpedRestoreThatAnEarlierReleaseHasRecordedIsHeldToo() throws Exception {
        start(SETTINGS);
        Map<String, String> precious = cluster.keys();
        restoreWithABump(7);
        simulation.settle();
        Path manifest = simulation.directory.directory().resolve(Manifest.NAME);
        Files.writeString(manifest, Files.readString(manifest).replace("\"held\":[1]", "\"held\":[]"));
        assertThat(Manifest.read(store).orElseThrow().held()).isEmpty();
        simulation.restart();
        assertFirstTimelineIsHeld(precious);
    }

    @Test
    void newClusterWithAnotherIdMustBeAccepted() throws Exception {
        start(SETTINGS);
        Map<String, String> precious = cluster.keys();
        cluster.replace(0xb);
        for (int i = 0; i < 20; i++) {
            cluster.put("unrelated");
        }
        assertThatThrownBy(() -> simulation.steps(1)).hasMessageContaining("--accept-cluster=b");
        assertThat(simulation.restore(Target.LATEST)).isEqualTo(precious);

        simulation.start(SETTINGS.accepting(0xb));
        assertFirstTimelineIsHeld(precious);
    }

    @Test
    void restoredClusterAtOneEndpointDoesNotDisplaceTheOneAtAnother(@TempDir Path directory) throws Exception {
        try (SimulatedCluster other = new SimulatedCluster(directory, simulation::trueTime);
                Client client = Client.builder()
                        .endpoints(other.endpoint(), cluster.endpoint())
                        .build();
                LogSource source = new LogSource(client)) {
            other.restore(0, 0xb);
            assertThatThrownBy(() -> Opening.requireSuccessor(7, source.position(), source, SETTINGS))
                    .isExactlyInstanceOf(IOException.class)
                    .hasMessageContaining(other.endpoint() + " is in another cluster");
            assertThat(source.position().getHeader().getClusterId()).isEqualTo(7);
        }
    }

    @Test
    void timelineThatEndedAsAPrecautionExpires() throws Exception {
        start(SETTINGS);
        cluster.login();
        simulation.settle();
        cluster.elect();
        cluster.compact();
        simulation.settle();
        assertThat(simulation.restore(Target.LATEST)).isEqualTo(cluster.keys());
        simulation.pass(Duration.ofDays(8));
        simulation.settle();
        assertThat(simulation.catalog().timelines()).extracting(Catalog::number).containsExactly(2);
    }
}
