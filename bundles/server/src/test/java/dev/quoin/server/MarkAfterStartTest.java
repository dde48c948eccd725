package dev.quoin.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.server.fixture.KeptBackend;
import dev.quoin.wal.SegmentedLogs;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A crash took the last hard states, which only moved the commit index; the backend knows better. */
class MarkAfterStartTest {

    private static final Path WAL = Path.of("/a/member/wal");
    private static final long APPLIED = 5;

    private final CrashableDisk disk = new CrashableDisk();
    private final KeptBackend backend = new KeptBackend();
    private final Map<String, Object> settings = WiredMember.settings("a", "a=http://a:1");

    @Test
    void aSnapshotTakenAtOnceIsFoundByTheNextStartThoughRaftHadNothingToSay() throws Exception {
        try (OpenedDirectory created = OpenedDirectory.open(disk, backend, settings)) {
            WriteAheadLog log = created.booted().log();
            log.save(
                    new HardState(1, 1, 1),
                    LongStream.rangeClosed(1, APPLIED)
                            .mapToObj(index -> new Entry(EntryType.NORMAL, 1, index, new byte[0]))
                            .toList());
            StoreTxn txn = created.booted().store().begin();
            txn.put(
                    Bucket.META,
                    "consistent_index".getBytes(StandardCharsets.UTF_8),
                    ByteBuffer.allocate(Long.BYTES).putLong(APPLIED).array());
            txn.end();
        }
        SnapshotMark mark = new SnapshotMark(APPLIED, 1, null);
        try (OpenedDirectory restarted = OpenedDirectory.open(disk, backend, settings)) {
            assertThat(restarted.booted().hardState().commit()).isEqualTo(APPLIED);
            restarted.booted().log().saveMark(mark);
        }
        List<SnapshotMark> marks =
                new SegmentedLogs(disk, new SystemClock(), Runnable::run, OpenedDirectory.SEGMENT_BYTES).marks(WAL);
        assertThat(marks).contains(mark);
    }
}
