package dev.quoin.provider.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.env.Disk;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.wal.LogContent;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WalException;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.LogWorkload;
import dev.quoin.wal.SegmentedLogs;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a provider of {@link WriteAheadLogs} on real files. Extend this class and implement {@link #logs}. If the
 * provider does all its I/O through the disk or the next provider, extend {@link WalCrashContract}, which includes these
 * tests.
 */
@Timeout(120)
public abstract class WalContract {

    private static final long SEGMENT_BYTES = 8192;

    /** The temporary directory of the current test, which JUnit deletes afterwards. */
    @TempDir
    protected Path root;

    /**
     * Returns a new instance of the provider, as at the start of a member. It must read what earlier instances wrote.
     * If it has segments of its own, make them a few kilobytes long, so that the tests fill several.
     *
     * @param disk the disk that a replacement writes to
     * @param next Quoin's own provider on that disk, which a wrapper wraps
     */
    protected abstract WriteAheadLogs logs(Disk disk, WriteAheadLogs next) throws IOException;

    static WriteAheadLogs quoins(Disk disk) {
        return new SegmentedLogs(disk, new SystemClock(), Runnable::run, SEGMENT_BYTES);
    }

    final WriteAheadLogs logsOn(Disk disk) throws IOException {
        return logs(disk, quoins(disk));
    }

    private WriteAheadLogs logs() throws IOException {
        return logsOn(new LocalDisk());
    }

    final Path directory() {
        return root.resolve("wal");
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void agreesWithAListAfterRandomSaves(long seed) throws IOException {
        LogWorkload workload = new LogWorkload(seed, 60);
        try (WriteAheadLog log = create()) {
            workload.run(log);
            log.sync();
        }
        assertThat(LogWorkload.State.of(reopened(SnapshotMark.NONE))).isEqualTo(workload.last());
    }

    @Test
    void aNewLogIsEmptyAndCannotBeCreatedAgain() throws IOException {
        assertThat(logs().exists(directory())).isFalse();
        try (WriteAheadLog log = create()) {
            assertThat(LogWorkload.State.of(log.takeContent()))
                    .isEqualTo(new LogWorkload.State(HardState.EMPTY, List.of()));
            assertThatThrownBy(log::takeContent).isInstanceOf(IllegalStateException.class);
        }
        assertThat(logs().exists(directory())).isTrue();
        assertThatThrownBy(this::create).isInstanceOf(IOException.class);
        assertThat(logs().marks(directory())).containsExactly(SnapshotMark.NONE);
        assertThat(reopened(SnapshotMark.NONE).entries()).isEmpty();
    }

    /** To give up its data, a member moves these files away. */
    @Test
    void existsOnlyWhileItsFilesWithTheSuffixWalDo() throws IOException {
        create().close();
        List<String> names = new LocalDisk()
                .list(directory()).stream()
                        .filter(name -> name.endsWith(".wal"))
                        .toList();
        assertThat(names).isNotEmpty();
        for (String name : names) {
            Files.move(directory().resolve(name), root.resolve(name));
        }
        assertThat(logs().exists(directory())).isFalse();
    }

    @Test
    void givesBackWhatWasSaved() throws IOException {
        List<Entry> entries = List.of(
                entry(1, 1, "a"),
                entry(1, 2, ""),
                new Entry(EntryType.CONF_CHANGE, 2, 3, new byte[1500]),
                LogWorkload.entry(2, 4, 2_000_000, new Random(1)));
        try (WriteAheadLog log = create()) {
            long before = log.bytesWritten();
            log.save(state(1, 0), entries.subList(0, 2));
            log.save(state(2, 2), entries.subList(2, 4));
            assertThat(log.bytesWritten()).isGreaterThan(before);
        }

        LogContent content = reopened(SnapshotMark.NONE);

        assertThat(content.metadata()).isEqualTo(metadata());
        assertThat(content.hardState()).isEqualTo(state(2, 2));
        assertThat(content.entries()).isEqualTo(entries);
    }

    @Test
    void aLaterEntryReplacesTheTail() throws IOException {
        try (WriteAheadLog log = create()) {
            log.save(state(1, 1), List.of(entry(1, 1, "a"), entry(1, 2, "b"), entry(1, 3, "c")));
            log.save(state(2, 1), List.of(entry(2, 2, "B")));
        }
        assertThat(reopened(SnapshotMark.NONE).entries()).containsExactly(entry(1, 1, "a"), entry(2, 2, "B"));
    }

    @Test
    void goesOnWhereItWasClosed() throws IOException {
        List<Entry> all = new ArrayList<>();
        create().close();
        for (Entry entry : entries(40)) {
            try (WriteAheadLog log = logs().open(directory(), SnapshotMark.NONE)) {
                assertThat(log.takeContent().entries()).isEqualTo(all);
                log.save(state(1, entry.index()), List.of(entry));
                all.add(entry);
            }
        }
        assertThat(reopened(SnapshotMark.NONE).entries()).isEqualTo(all);
    }

    @Test
    void aLogThatWasLeftOpenHasTheSameContent() throws IOException {
        WriteAheadLogs logs = logs();
        List<Entry> entries = entries(3);
        WriteAheadLog left = logs.create(directory(), metadata());
        left.save(state(1, 2), entries);
        left.leaveOpen(entries);

        try (WriteAheadLog log = logs.open(directory(), SnapshotMark.NONE)) {
            assertThat(LogWorkload.State.of(log.takeContent())).isEqualTo(new LogWorkload.State(state(1, 2), entries));
        }
    }

    @Test
    void opensFromAMarkThatItHolds() throws IOException {
        SnapshotMark mark = new SnapshotMark(2, 1, ConfState.of(List.of(1L, 2L), List.of(3L)));
        try (WriteAheadLog log = create()) {
            log.save(state(1, 2), List.of(entry(1, 1, "a"), entry(1, 2, "b"), entry(1, 3, "c")));
            log.saveMark(mark);
        }

        assertThat(logs().marks(directory())).containsExactly(SnapshotMark.NONE, mark);
        assertThat(logs().newestMark(directory())).contains(mark);
        assertThat(reopened(mark).entries()).containsExactly(entry(1, 3, "c"));
        assertThatThrownBy(() -> reopened(new SnapshotMark(1, 1, null))).isInstanceOf(WalException.class);
        assertThatThrownBy(() -> reopened(new SnapshotMark(2, 9, null))).isInstanceOf(WalException.class);
    }

    /** What a leader replaced stays replaced, though the replacing entry lies before the snapshot. */
    @Test
    void aTailThatAnEntryBeforeTheMarkReplacedIsGone() throws IOException {
        SnapshotMark mark = new SnapshotMark(2, 1, null);
        try (WriteAheadLog log = create()) {
            log.save(new HardState(2, 0, 1), List.of(entry(1, 1, "a"), entry(2, 2, "b"), entry(2, 3, "c")));
            log.save(new HardState(3, 0, 2), List.of(entry(1, 2, "d")));
            log.saveMark(mark);
        }
        assertThat(reopened(mark).entries()).isEmpty();
        assertThat(reopened(SnapshotMark.NONE).entries()).containsExactly(entry(1, 1, "a"), entry(1, 2, "d"));
    }

    /** The mark of a leader's snapshot lies beyond the log's last entry. */
    @Test
    void marksAboveTheCommitIndexAreNotGiven() throws IOException {
        WriteAheadLogs logs = logs();
        SnapshotMark mark = new SnapshotMark(9, 1, null);
        try (WriteAheadLog log = logs.create(directory(), metadata())) {
            log.save(state(1, 1), List.of(entry(1, 1, "a")));
            log.saveMark(mark);
            assertThat(logs.marks(directory())).containsExactly(SnapshotMark.NONE);
            assertThat(logs.newestMark(directory())).contains(SnapshotMark.NONE);

            log.save(state(1, 9), List.of());
            log.sync();
        }
        assertThat(logs.marks(directory())).containsExactly(SnapshotMark.NONE, mark);
        try (WriteAheadLog log = logs.open(directory(), mark)) {
            assertThat(log.takeContent().entries()).isEmpty();
            log.save(state(1, 9), List.of(entry(1, 10, "b")));
        }
        assertThat(reopened(mark).entries()).containsExactly(entry(1, 10, "b"));
    }

    @Test
    void purgesOnlyWhatWasReleased() throws IOException {
        List<Entry> entries = entries(60);
        SnapshotMark mark = new SnapshotMark(45, 1, null);
        try (WriteAheadLog log = create()) {
            for (Entry entry : entries) {
                log.save(state(1, entry.index()), List.of(entry));
            }
            log.saveMark(mark);
            assertThat(log.purge(1)).isZero();
            log.release(mark.index());
            assertThat(log.purge(0)).isZero();
        }
        try (WriteAheadLog log = logs().open(directory(), SnapshotMark.NONE)) {
            assertThat(log.takeContent().entries()).isEqualTo(entries);
            log.release(mark.index());
            log.purge(1);
        }
        LogContent content = reopened(mark);
        assertThat(content.metadata()).isEqualTo(metadata());
        assertThat(LogWorkload.State.of(content))
                .isEqualTo(new LogWorkload.State(state(1, 60), entries.subList(45, 60)));
    }

    @Test
    void onlyOneMemberAtATimeOpensOrLocksALog() throws IOException {
        WriteAheadLogs other = logs();
        try (WriteAheadLog log = create()) {
            assertInUse(other);
            log.save(state(1, 1), entries(1));
        }
        Closeable lock = logs().lock(directory());
        try (lock) {
            assertInUse(other);
        }
        other.checkUnused(directory());
        assertThat(reopened(SnapshotMark.NONE).entries()).isEqualTo(entries(1));
    }

    private void assertInUse(WriteAheadLogs logs) {
        assertThatThrownBy(() -> logs.open(directory(), SnapshotMark.NONE).close(), "open")
                .isInstanceOf(WalException.class);
        assertThatThrownBy(() -> logs.checkUnused(directory()), "checkUnused").isInstanceOf(WalException.class);
        assertThatThrownBy(() -> logs.lock(directory()).close(), "lock").isInstanceOf(WalException.class);
    }

    private WriteAheadLog create() throws IOException {
        return logs().create(directory(), metadata());
    }

    private LogContent reopened(SnapshotMark from) throws IOException {
        try (WriteAheadLog log = logs().open(directory(), from)) {
            return log.takeContent();
        }
    }

    /** etcd's {@code Metadata} message, with the IDs of a member and a cluster. */
    static byte[] metadata() {
        return new byte[] {0x08, 0x11, 0x10, 0x22};
    }

    static HardState state(long term, long commit) {
        return new HardState(term, LogWorkload.VOTE, commit);
    }

    static Entry entry(long term, long index, String data) {
        return new Entry(EntryType.NORMAL, term, index, data.getBytes(UTF_8));
    }

    /** The entries from index 1 on, of which a few fill a segment. */
    static List<Entry> entries(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(index -> LogWorkload.entry(1, index, 500, new Random(index)))
                .toList();
    }
}
