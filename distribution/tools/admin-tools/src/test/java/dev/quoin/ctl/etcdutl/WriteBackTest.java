package dev.quoin.ctl.etcdutl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.env.Clock;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.LogPosition;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.backend.directory.Marker;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.FaultyDisk;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.StateFile;
import dev.quoin.snapshot.BboltImages;
import dev.quoin.wal.SegmentedLogs;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A directory is given back to etcd by as many runs as it takes. */
class WriteBackTest {

    private static final byte[] INDEX = "consistent_index".getBytes(UTF_8);
    private static final byte[] APPLIED =
            ByteBuffer.allocate(Long.BYTES).putLong(1).array();

    /** More than there can be. */
    private static final int OPERATIONS_MAX = 200;

    private final Clock clock = new SystemClock();
    private final Disk disk = new LocalDisk();

    @TempDir
    private Path root;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatWasInterruptedAnywhereIsFinishedByTheNextRun(boolean inMemory) throws Exception {
        for (int operation = 0; operation < OPERATIONS_MAX; operation++) {
            Path member = root.resolve("data-" + operation).resolve("member");
            write(member);
            if (inMemory) {
                moveToMemory(member);
            }
            FaultyDisk faulty = FaultyDisk.failingFrom(disk, operation);
            boolean whole = run(member, faulty) && !faulty.failed();
            assertThat(run(member, disk)).isTrue();
            assertThat(disk.list(member.resolve("snap")))
                    .as("after operation %d failed", operation)
                    .containsExactly("db");
            try (BackendSnapshot database = new BboltImages(disk).read(member.resolve("snap/db"))) {
                assertThat(database.get(Bucket.META, INDEX)).isEqualTo(APPLIED);
            }
            if (whole) {
                assertThat(operation).isGreaterThan(5);
                return;
            }
        }
        throw new AssertionError("never whole");
    }

    @ParameterizedTest
    @ValueSource(strings = {"xodus", "memory"})
    void etcdsDatabaseStaysWhereTheMemberEndedBeforeItsImport(String engine) throws Exception {
        Path member = root.resolve("member");
        writeLog(member);
        Path snap = member.resolve("snap");
        new OfflineMember(disk, root, null).backend().open(snap).close();
        Files.write(snap.resolve("backend/active"), new Marker(engine + "-1", engine).encode());
        Path database = Files.writeString(snap.resolve("db"), "etcd's");
        OfflineMember offline = new OfflineMember(disk, root, null);
        for (ThrowingCallable command : List.<ThrowingCallable>of(
                () -> run(member, disk),
                () -> DefragCommand.defragment(offline, Progress.hidden(), note -> {}),
                () -> new ReportOptions().open(database, warning -> {}),
                () -> StoppedMember.open(offline))) {
            assertThatThrownBy(command).hasMessageContaining("has not been imported yet");
        }
        assertThat(database).hasContent("etcd's");

        // As etcd's "etcdctl backup --with-v3" leaves it.
        Files.writeString(database, "");
        assertThat(run(member, disk)).isTrue();
    }

    /** At the same index, etcd's offline migration of v2 keys has changed the database. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void anOldCheckpointDoesNotReplaceWhatEtcdHasStoredSince(long index) throws Exception {
        Path member = root.resolve("member");
        write(member);
        moveToMemory(member);
        Path database = member.resolve("snap/db");
        writeImage(database, index, "etcd's");
        byte[] before = Files.readAllBytes(database);
        assertThatThrownBy(() -> run(member, disk)).hasMessageContaining("has not been imported yet");
        assertThat(database).hasBinaryContent(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDatabaseThatTheMemberDoesNotNeedIsSetAside(boolean inMemory) throws Exception {
        Path member = root.resolve("member");
        write(member);
        if (inMemory) {
            moveToMemory(member);
        }
        writeImage(member.resolve("snap/db"), 0, "etcd's");
        byte[] before = Files.readAllBytes(member.resolve("snap/db"));
        assertThat(run(member, disk)).isTrue();
        assertThat(member.resolve("snap/db.set-aside")).hasBinaryContent(before);
    }

    @Test
    void aDatabaseThatWasSetAsideIsNotReplacedByTheNext() throws Exception {
        Path member = root.resolve("member");
        write(member);
        Path first = Files.writeString(member.resolve("snap/db.set-aside"), "the first");
        writeImage(member.resolve("snap/db"), 0, "etcd's");
        byte[] second = Files.readAllBytes(member.resolve("snap/db"));
        assertThat(run(member, disk)).isTrue();
        assertThat(first).hasContent("the first");
        assertThat(member.resolve("snap/db.2.set-aside")).hasBinaryContent(second);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0000000000000000", "0000000000000001"})
    void anEmptyDatabaseIsNoEvidenceThatTheCheckpointsAreLeftovers(String name) throws Exception {
        Path member = root.resolve("member");
        writeLog(member);
        Path checkpoint = member.resolve("snap/" + name + ".checkpoint");
        writeImage(checkpoint, 1, "in no entry");
        writeImage(member.resolve("snap/db"), 0, "etcd's");
        assertThatThrownBy(() -> run(member, disk)).hasMessageContaining("is older than Quoin's checkpoint");
        assertThat(checkpoint).exists();
    }

    @Test
    void aMemberThatIsImportingCountsAsRunning() throws Exception {
        Path member = root.resolve("member");
        write(member);
        moveToMemory(member);
        writeImage(member.resolve("snap/db"), 2, "etcd's");
        Closeable importing = new SegmentedLogs(disk, clock).lock(member.resolve("wal"));
        try (importing) {
            assertThatThrownBy(() -> run(member, disk)).hasMessageContaining("is in use by a running member");
        }
    }

    @Test
    void aCheckpointThatWasSetAsideStays() throws Exception {
        Path member = root.resolve("member");
        write(member);
        Path broken = Files.createFile(member.resolve("snap/0000000000000001.checkpoint.broken"));
        assertThat(run(member, disk)).isTrue();
        assertThat(broken).exists();
    }

    @Test
    void aBackendWhoseMarkerIsLostIsNotTakenForALeftover() throws Exception {
        Path member = root.resolve("member");
        write(member);
        Path checkpoint = member.resolve("snap/0000000000000000.checkpoint");
        writeImage(checkpoint, 1, "in no entry");
        Files.delete(member.resolve("snap/backend/active"));
        assertThatThrownBy(() -> run(member, disk)).hasMessageContaining("start the member once");
        assertThat(checkpoint).exists();
    }

    @Test
    void lostEntriesAndANewerStateFileAreRefused() throws Exception {
        Path member = root.resolve("member");
        write(member);
        new StateFile(DataDirectory.of(root, ""), disk).update(state -> state.withLostEntries(new LogPosition(1, 2)));
        assertThatThrownBy(() -> run(member, disk)).hasMessageContaining("has lost acknowledged entries");
        Files.writeString(member.resolve("snap/state"), "quoin-state 2\n");
        assertThatThrownBy(() -> run(member, disk)).hasMessageContaining("has version 2");
    }

    @Test
    void aFencedMemberIsRefusedAndKeepsItsDirectory() throws Exception {
        Path member = root.resolve("member");
        write(member);
        new StateFile(DataDirectory.of(root, ""), disk).update(state -> state.withFence("another hash"));
        List<String> before = disk.list(member.resolve("snap"));
        assertThatThrownBy(() -> run(member, disk)).hasMessageContaining("is fenced (another hash)");
        assertThat(disk.list(member.resolve("snap"))).isEqualTo(before);
    }

    /** Whether it came to its end. */
    private boolean run(Path member, Disk on) throws Exception {
        try {
            new WriteBack(new OfflineMember(on, member.resolveSibling(""), null), null).run();
            return true;
        } catch (IOException e) {
            assertThat(e).hasStackTraceContaining("injected fault");
            return false;
        }
    }

    private void writeLog(Path member) throws IOException {
        disk.createDirectories(member.resolve("snap"));
        try (WriteAheadLog log = new SegmentedLogs(disk, clock).create(member.resolve("wal"), new byte[0])) {
            log.save(new HardState(1, 1, 1), List.of(Entry.empty(1, 1)));
            log.sync();
        }
    }

    private void moveToMemory(Path member) throws IOException {
        Files.write(member.resolve("snap/backend/active"), new Marker("memory-1", "memory").encode());
        writeImage(member.resolve("snap/0000000000000000.checkpoint"), 1, "the member's");
    }

    private void writeImage(Path file, long index, String value) throws IOException {
        Path scratch = Files.createTempDirectory(root, "image");
        try (StateStore store = new OfflineMember(disk, root, null).backend().open(scratch)) {
            StoreTxn txn = store.begin();
            txn.put(
                    Bucket.META,
                    INDEX,
                    ByteBuffer.allocate(Long.BYTES).putLong(index).array());
            txn.put(Bucket.KEY, new byte[17], value.getBytes(UTF_8));
            txn.end();
            try (BackendSnapshot pinned = store.pin();
                    DiskFile target = disk.create(file)) {
                new BboltImages(disk).prepare(pinned).writeTo(target.appender(), bytes -> {});
            }
        }
    }

    /** What a member leaves that has applied one entry. */
    private void write(Path member) throws IOException {
        writeLog(member);
        try (StateStore store = new OfflineMember(disk, root, null).backend().open(member.resolve("snap"))) {
            StoreTxn txn = store.begin();
            txn.put(Bucket.META, INDEX, APPLIED);
            txn.end();
            store.commit(Durability.SYNCED);
        }
    }
}
