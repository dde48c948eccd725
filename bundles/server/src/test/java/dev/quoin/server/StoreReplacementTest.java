package dev.quoin.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.api.backend.NoSpaceException;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.Crash;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.FaultyDisk;
import dev.quoin.itests.support.Await;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.fixture.FlippedBits;
import dev.quoin.server.fixture.KeptBackend;
import dev.quoin.server.fixture.LogRecord;
import dev.quoin.server.fixture.StallingDisk;
import dev.quoin.server.fixture.WiredPeers;
import dev.quoin.server.snapshot.Checkpoints;
import dev.quoin.snapshot.BboltImages;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A start deletes nothing before its replacement works. */
@Timeout(120)
final class StoreReplacementTest {

    private static final DataDirectory DIRECTORY = DataDirectory.of(Path.of("/a"), "");
    private static final Path SNAP = DIRECTORY.snap();
    private static final Map<String, Object> SETTINGS = WiredMember.settings("a", "a=http://a:1");
    private static final String VALUE = "in no entry of the log";
    private static final byte[] UNLOGGED = {1};
    private static final int OPERATIONS_MAX = 300;

    private final KeptBackend whole = new KeptBackend();
    private CrashableDisk disk = new CrashableDisk();
    private long snapshotIndex;

    @BeforeEach
    void runAMember() throws Exception {
        try (WiredMember member = WiredMember.start(disk, new WiredPeers(new SystemClock()), whole, SETTINGS)) {
            member.ready.get(60, TimeUnit.SECONDS);
            member.putMany(60);
            Await.until(
                    "a snapshot", () -> member.member.consensus().snapshots().latest() != null);
            snapshotIndex = member.member.consensus().snapshots().latest().index();
        }
        StoreTxn txn = whole.open(SNAP).begin();
        txn.put(Bucket.META, UNLOGGED, VALUE.getBytes(StandardCharsets.UTF_8));
        txn.end();
    }

    @Test
    void anErrorOfTheOperatingSystemStopsTheStartAndChangesNothing() throws Exception {
        List<String> before = disk.list(SNAP);
        for (BackendException error : List.of(
                new BackendException("permission denied", new AccessDeniedException("store")),
                new NoSpaceException("no space left on the disk", new IOException()))) {
            whole.failing(error);
            assertThatThrownBy(() -> WiredMember.start(disk, new WiredPeers(new SystemClock()), whole, SETTINGS))
                    .isSameAs(error);
        }
        assertThat(disk.list(SNAP)).isEqualTo(before);
        assertWhole(disk, whole.failing(null));
    }

    @Test
    void theDirectoryOfANewerReleaseIsRefusedAndLeftAsItIs() throws Exception {
        disk.overwrite(SNAP.resolve("state"), 0, "quoin-state 2".getBytes(StandardCharsets.UTF_8));
        whole.failing(new DamagedStoreException("of a newer format"));
        assertThatThrownBy(() -> OpenedDirectory.open(disk, whole, SETTINGS)).hasMessageContaining("has version 2");
        assertThatThrownBy(() -> whole.open(SNAP)).as("not replaced").isInstanceOf(DamagedStoreException.class);
    }

    @Test
    void aDamagedStoreStaysWhereItsCheckpointIsDamagedToo() throws Exception {
        new Checkpoints(DIRECTORY, disk, new BboltImages(disk))
                .write(0, whole.open(SNAP).pin());
        FlippedBits.inValue(disk, DIRECTORY.checkpoint(0), VALUE);
        whole.failing(new DamagedStoreException("malformed"));
        assertThatThrownBy(() -> OpenedDirectory.open(disk, whole, SETTINGS)).hasMessageContaining("SHA-256");
        assertWhole(disk, whole.failing(null));
    }

    @Test
    void aDamagedStoreStaysWhereTheLogCannotBeReplayed() throws Exception {
        Path segment = DIRECTORY.wal().resolve(disk.list(DIRECTORY.wal()).get(0));
        LogRecord early =
                LogRecord.entriesBeforeAState(LogRecord.in(disk.bytes(segment))).get(5);
        disk.flipBit(segment, early.end() - 1L, 0);
        whole.failing(new DamagedStoreException("malformed"));
        assertThatThrownBy(() -> OpenedDirectory.open(disk, whole, SETTINGS))
                .hasMessageContaining("cannot rebuild the backend");
        disk.flipBit(segment, early.end() - 1L, 0);
        assertWhole(disk, whole.failing(null));
    }

    @ParameterizedTest
    @CsvSource({"%016x.snap.db, 1000, true", "%016x.snap.db, 100, false", "%016x.checkpoint, 100, true"})
    void anOutdatedStoreGoesFirstOnlyWhereTheLeadersSnapshotNeedsItsRoom(
            String source, long freeMebibytes, boolean stays) throws Exception {
        try (DiskFile target = disk.create(SNAP.resolve(source.formatted(snapshotIndex)))) {
            new BboltImages(disk).prepare(whole.open(SNAP).pin()).writeTo(target.appender(), bytes -> {});
        }
        StallingDisk small = new StallingDisk(disk);
        small.usableBytes(freeMebibytes << 20);
        KeptBackend outdated = new KeptBackend();
        outdated.failOneActivation();
        assertThatThrownBy(() -> OpenedDirectory.open(small, outdated, SETTINGS))
                .hasStackTraceContaining("injected");
        assertThat(outdated.exists(SNAP)).isEqualTo(stays);
        assertWhole(small, outdated);
    }

    @ParameterizedTest
    @CsvSource({"%016x.checkpoint", "%016x.snap.db", "db", "rebuild.db"})
    void aCrashAtAnyStepIsFinishedByTheNextStart(String source) throws Exception {
        try (DiskFile target = disk.create(SNAP.resolve(source.formatted(snapshotIndex)))) {
            new BboltImages(disk).prepare(whole.open(SNAP).pin()).writeTo(target.appender(), bytes -> {});
            target.sync();
        }
        disk.syncDirectory(SNAP);
        for (int operation = 0; operation < OPERATIONS_MAX; operation++) {
            CrashableDisk copy = disk.crashed(Crash.KEEP_UNSYNCED, new Random(0));
            FaultyDisk faulty = FaultyDisk.failingFrom(copy, operation);
            KeptBackend backend = new KeptBackend().failing(new DamagedStoreException("malformed"));
            try {
                OpenedDirectory.open(faulty, backend, SETTINGS).close();
            } catch (IOException e) {
                assertThat(e).hasStackTraceContaining("injected fault");
            }
            for (Crash crash : Crash.values()) {
                CrashableDisk after = copy.crashed(crash, new Random(operation));
                assertWhole(after, backend.copy());
                assertThat(after.list(SNAP)).doesNotContain("db", "rebuild.db").noneMatch(name -> name.endsWith(".db"));
                assertWhole(after, new KeptBackend());
            }
            if (!faulty.failed()) {
                return;
            }
        }
        throw new AssertionError("never replaced");
    }

    private static void assertWhole(Disk on, KeptBackend backend) throws Exception {
        try (OpenedDirectory opened = OpenedDirectory.open(on, backend, SETTINGS)) {
            assertThat(opened.booted().store().get(Bucket.META, UNLOGGED))
                    .asString()
                    .isEqualTo(VALUE);
        }
    }
}
