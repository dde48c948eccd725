package dev.quoin.archiver.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.archiver.encryption.PrivateKeys;
import dev.quoin.archiver.encryption.PublicKey;
import dev.quoin.archiver.replay.Target;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveFile.Kind;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.DirectoryStore;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.ManifestFiles;
import dev.quoin.archiver.store.Segments;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An archive in a bucket that refuses to overwrite objects, or to delete them. */
class WriteOnceTest {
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
        store.bucket = true;
        store.refusesOverwrites = true;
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
    void fileWhoseResponseWasLostIsNotWrittenAgain() throws Exception {
        start(SETTINGS);
        store.afterPut = name -> {
            throw new IllegalStateException("the response was lost");
        };
        simulation.pass(DAY);
        cluster.put("pear");
        simulation.steps(80);
        store.afterPut = name -> {};
        simulation.settle();
        assertThat(store.overwrites).isZero();
        assertThat(simulation.catalog().all(Kind.BASE)).hasSize(2);
        simulation.assertVerifies();
    }

    @Test
    void archiverThatDeletesNothingWritesFewFilesAndLeavesExpiryToOthers() throws Exception {
        store.undeletable = name -> true;
        start(SETTINGS.withoutDeleting());
        int files = simulation.directory.list().size();
        for (int second = 0; second < 120; second++) {
            cluster.put("pear");
            simulation.steps(2);
        }
        assertThat(simulation.directory.list()).hasSizeLessThanOrEqualTo(files + 12 + 3);
        for (int days : List.of(1, 8)) {
            simulation.pass(Duration.ofDays(days));
            simulation.putAndSettle("plum");
        }

        Catalog catalog = simulation.catalog();
        FaultyStore privileged = new FaultyStore(simulation.directory);
        privileged.bucket = true;
        Retention.since(privileged, catalog, catalog.uptime() - 7 * DAY.toMillis(), Assertions::fail)
                .orElseThrow()
                .prune(privileged);
        ManifestFiles.deleteOutdated(privileged);
        assertThat(simulation.directory.list("manifest-")).hasSize(3);
        simulation.putAndSettle("fig");
        assertThat(simulation.catalog().all(Kind.BASE)).hasSize(2);
        assertThat(simulation.state().failures()).isZero();
        assertThat(privileged.overwrites).isZero();
        simulation.assertVerifies();
    }

    @Test
    void idleHourCostsNoWriteAndSixListings() throws Exception {
        start(SETTINGS.withoutDeleting());
        store.writes = 0;
        store.listings = 0;
        for (int minute = 0; minute < 60; minute++) {
            simulation.pass(Duration.ofMinutes(1));
            simulation.steps(1);
        }
        assertThat(store.writes).isZero();
        assertThat(store.listings).isEqualTo(6);
    }

    @Test
    void refusedDeletionIsCountedAndRetriedWithoutAnotherDownload() throws Exception {
        start(SETTINGS);
        simulation.pass(DAY);
        simulation.putAndSettle("pear");
        store.undeletable = name -> name.startsWith("base");
        simulation.pass(Duration.ofDays(8));
        simulation.steps(200);
        assertThat(store.baseReads).isEqualTo(1);
        assertThat(simulation.state().failures()).isEqualTo(5);
        assertThat(simulation.state().problem()).contains("cannot delete expired files: access denied");
        assertThat(simulation.catalog().all(Kind.LOG)).isEmpty();
        simulation.assertVerifies();

        store.undeletable = name -> false;
        simulation.settle();
        assertThat(simulation.catalog().all(Kind.BASE)).hasSize(1);
    }

    @Test
    @Tag("ci")
    void mergingPausesWhileItsPartsCannotBeDeleted() throws Exception {
        start(SETTINGS);
        store.undeletable = name -> true;
        for (int i = 0; i < 2 * SegmentWriter.PARTS_MAX + 5; i++) {
            cluster.login();
            simulation.pass(Duration.ofSeconds(10));
            simulation.steps(1);
            cluster.put("pear");
        }
        assertThat(simulation.state().problem()).contains("cannot delete merged segments");
        assertThat(simulation.catalog().all(Kind.LOG))
                .filteredOn(file -> file.last() - file.first() > 10)
                .hasSize(1);
        store.undeletable = name -> false;
        simulation.settle();
        assertThat(simulation.catalog().all(Kind.LOG)).hasSizeLessThan(SegmentWriter.PARTS_MAX + 10);
        simulation.assertVerifies();
    }

    @Test
    void writerThatWasPausedUntilItsNextNumberIsFreeAgainIsFenced() throws Exception {
        start(SETTINGS);
        ManifestWriter paused = new ManifestWriter(ManifestFiles.read(store).orElseThrow());
        store.beforePut = name -> {
            store.beforePut = any -> {};
            Assertions.assertDoesNotThrow(() -> {
                for (int i = 0; i < 5; i++) {
                    new ManifestWriter(ManifestFiles.read(store).orElseThrow()).takeOver(store, Assertions::fail);
                }
                ManifestFiles.deleteOutdated(store);
            });
        };
        assertThatThrownBy(() -> paused.write(store, before -> before.withRetention(1)))
                .hasMessageContaining("another archiver has taken over");
        assertThat(Manifest.read(store).orElseThrow().retention()).isEqualTo(7 * DAY.toMillis());
    }

    @Test
    void damagedAndDeletedManifestsAreReplacedByNewOnes() throws Exception {
        start(SETTINGS);
        start(SETTINGS);
        Files.writeString(path(ManifestFiles.name(ManifestFiles.highest(store))), "{");
        Files.writeString(path("manifest-notes.json"), "");
        assertThat(simulation.restore(Target.LATEST)).isEqualTo(cluster.keys());
        simulation.putAndSettle("pear");
        for (String prefix : List.of("manifest-", Manifest.NAME)) {
            for (String name : store.list(prefix)) {
                store.delete(name);
            }
            simulation.steps(30);
            simulation.assertVerifies();
        }
        assertThat(path(Manifest.NAME)).content().contains("\"format\":4");
        assertThat(simulation.state().failures()).isZero();
    }

    @Test
    void copyOfABucketIsContinuedAsADirectoryAndBack() throws Exception {
        store.refusesOverwrites = false;
        for (boolean bucket : List.of(true, false, true)) {
            store.bucket = bucket;
            cluster.put("pear");
            start(SETTINGS);
            assertThat(path(Manifest.NAME)).content().contains("\"numbered\":" + bucket);
            simulation.assertVerifies();
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false, 4", "true, false, 4", "true, true, 3"})
    void releasedArchiveOfFormat3IsRestoredAndContinued(boolean bucket, boolean locked, int format, @TempDir Path work)
            throws Exception {
        store.bucket = bucket;
        store.refusesOverwrites = locked;
        DirectoryStore released = new DirectoryStore(Path.of("testdata/format3"));
        for (String name : released.list()) {
            Files.copy(released.directory().resolve(name), path(name));
        }
        simulation.keys = PrivateKeys.parse(Files.readString(Path.of("testdata/format3.key")));
        simulation.assertVerifies();
        ArchiveFile base = simulation.catalog().files(Kind.BASE).get(0);
        ArchiveFile segment = simulation.catalog().files(Kind.LOG).get(0);
        cluster.load(Files.write(work.resolve("db"), decrypt(base)), base, Segments.decode(segment, decrypt(segment)));

        for (String key : List.of("pear", "plum")) {
            cluster.put(key);
            start(SETTINGS.encryptedWith(PublicKey.parse(simulation.keys.publicText())));
        }
        assertThat(simulation.catalog().all(Kind.BASE)).containsExactly(base);
        assertThat(simulation.restore(new Target(Target.Kind.REVISION, 32))).containsEntry("/kept", "before");
        assertThat(simulation.restore(Target.LATEST))
                .containsKeys("pear", "plum")
                .doesNotContainKey("/kept");
        assertThat(path(Manifest.NAME)).content().contains("\"format\":" + format);
        assertThat(simulation.messages)
                .filteredOn(line -> line.contains("do not use a release without that format"))
                .hasSize(locked ? 2 : 0);
        simulation.assertVerifies();
    }

    private byte[] decrypt(ArchiveFile file) throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        simulation.keys.copy(store, file, content);
        return content.toByteArray();
    }

    private Path path(String name) {
        return simulation.directory.directory().resolve(name);
    }
}
