package dev.quoin.server.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.Bucket;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.peer.SnapshotSink;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.ForwardingDisk;
import dev.quoin.env.fixture.Pairs;
import dev.quoin.server.concurrent.ThreadExecutors;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.FreeSpace;
import dev.quoin.server.fixture.ForgetfulLog;
import dev.quoin.server.fixture.MapStore;
import dev.quoin.server.raft.DiskStall;
import dev.quoin.server.raft.LogWriter;
import dev.quoin.snapshot.BboltImages;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpareCopiesTest {

    private static final DataDirectory HERE = DataDirectory.of(Path.of("/d"), "");
    private static final int MIB = 1 << 20;

    private Runnable afterCreation = () -> {};
    private final ForwardingDisk disk = new ForwardingDisk(new CrashableDisk()) {
        @Override
        public DiskFile create(Path file) throws IOException {
            DiskFile created = super.create(file);
            afterCreation.run();
            return created;
        }

        @Override
        public long usableBytes(Path path) {
            return free;
        }
    };
    private final Checkpoints checkpoints = new Checkpoints(HERE, disk, new BboltImages(disk));
    private final MapStore store = new MapStore();
    private long free = CheckpointSaver.SPARE_BYTES;
    private boolean whole = true;
    private boolean logReleased;
    private final SpareCopies spare =
            new SpareCopies(checkpoints, () -> store, () -> free, () -> whole, () -> logReleased = true);

    @BeforeEach
    void writeCheckpoint() throws IOException {
        disk.createDirectories(HERE.snap());
        checkpoints.write(7, new Pairs());
    }

    @Test
    void theCheckpointGoesOnlyWhenItsRoomIsNeeded() throws IOException {
        spare.makeRoom(0);
        assertThat(checkpoints.indexes()).containsExactly(7L);
        assertThat(logReleased).isFalse();
        spare.makeRoom(1);
        assertThat(disk.list(HERE.snap())).isEmpty();
        assertThat(logReleased).isTrue();
    }

    @Test
    void itGoesInTheMiddleOfATransferThatFillsTheDisk() throws IOException {
        SnapshotSink sink = new WatchedSink(new DatabaseSink(disk, HERE.snap().resolve("tmp1")), spare, why -> {});
        free += 10 * MIB;
        sink.write(ByteBuffer.allocate(MIB));
        assertThat(checkpoints.indexes()).containsExactly(7L);
        for (int written = 0; written < 10; written++) {
            free -= MIB;
            sink.write(ByteBuffer.allocate(MIB));
        }
        assertThat(disk.list(HERE.snap())).containsExactly("tmp1");
    }

    @Test
    void oneThatIsBeingWrittenGoesTooAndALaterOneIsWritten() throws IOException {
        afterCreation = () -> spare.makeRoom(1);
        assertThatThrownBy(() -> checkpoints.write(8, new Pairs())).hasMessageContaining("needs the disk space");
        assertThat(disk.list(HERE.snap())).isEmpty();
        afterCreation = () -> {};
        checkpoints.write(9, new Pairs());
        assertThat(checkpoints.indexes()).containsExactly(9L);
    }

    @ParameterizedTest
    @CsvSource({"100, false, 8", "60, false, 7", "60, true, 8"})
    void oneThatIsBeingWrittenGoesWhenNewWritesNeedItsRoom(long freeMib, boolean required, long kept)
            throws IOException {
        Pairs pairs = new Pairs();
        pairs.of(Bucket.KEY).put(new byte[] {1}, new byte[6 * MIB]);
        LogWriter log = new LogWriter(
                new ForgetfulLog(),
                snapshot -> {},
                new DiskStall(new SystemClock(), 1_000),
                false,
                new ThreadExecutors());
        CheckpointSaver saver = new CheckpointSaver(
                checkpoints, new CheckpointRule(() -> store, () -> 0, 0), () -> store, log, new FreeSpace(disk, HERE));
        disk.createDirectories(HERE.wal());
        free = 200 * MIB;
        afterCreation = () -> free = freeMib * MIB;
        saver.trySave(8, pairs, required);
        assertThat(checkpoints.indexes()).containsExactly(kept);
        assertThat(disk.list(HERE.snap())).hasSize(1);
    }

    @Test
    void itStaysForAStoreInMemory() throws IOException {
        store.pretendNotDurable();
        assertKept();
    }

    @Test
    void itStaysDuringASwitchOfEngines() throws IOException {
        store.pretendMoving(true);
        assertKept();
    }

    @Test
    void itStaysForAStoreThatIsDamagedOrStillBeingRebuilt() throws IOException {
        whole = false;
        assertKept();
    }

    private void assertKept() throws IOException {
        spare.makeRoom(MIB);
        assertThat(logReleased).isFalse();
        assertThat(checkpoints.indexes()).containsExactly(7L);
    }
}
