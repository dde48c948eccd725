package dev.quoin.server.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.env.DiskFile;
import dev.quoin.api.peer.SnapshotSink;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.ForwardingDisk;
import dev.quoin.env.fixture.Pairs;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.fixture.MapStore;
import dev.quoin.snapshot.BboltImages;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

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
