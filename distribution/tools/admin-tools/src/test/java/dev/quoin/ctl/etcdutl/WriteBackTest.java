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
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.backend.directory.Marker;
import dev.quoin.ctl.offline.OfflineMember;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.FaultyDisk;
import dev.quoin.snapshot.BboltImages;
import dev.quoin.wal.SegmentedLogs;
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

    @Test
    void whatWasInterruptedAnywhereIsFinishedByTheNextRun() throws Exception {
        for (int operation = 0; operation < OPERATIONS_MAX; operation++) {
            Path member = root.resolve("data-" + operation).resolve("member");
            write(member);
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
                () -> Databases.open(database, warning -> {}),
                () -> StoppedMember.open(offline))) {
            assertThatThrownBy(command).hasMessageContaining("has not been imported yet");
        }
        assertThat(database).hasContent("etcd's");

        // As etcd's "etcdctl backup --with-v3" leaves it.
        Files.writeString(database, "");
        assertThat(run(member, disk)).isTrue();
    }

    @Test
    void aCheckpointThatWasSetAsideStays() throws Exception {
        Path member = root.resolve("member");
        write(member);
        Path broken = Files.createFile(member.resolve("snap/0000000000000001.checkpoint.broken"));
        assertThat(run(member, disk)).isTrue();
        assertThat(broken).exists();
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
