package dev.quoin.wal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.forwarding.ForwardingDisk;
import dev.quoin.api.forwarding.ForwardingDiskFile;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.SystemClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RequestedCutTest {

    private final Disk disk = new LocalDisk();
    private final SegmentedLogs logs = new SegmentedLogs(disk, new SystemClock(), Runnable::run, 4096);

    @TempDir
    Path directory;

    @Test
    void theLogGoesOnInANewSegmentWithoutTheOldOne() throws IOException {
        SnapshotMark mark = new SnapshotMark(3, 1, null);
        try (WriteAheadLog log = logs.create(directory, new byte[] {7})) {
            log.save(new HardState(1, 1, 1), List.of(Entry.empty(1, 1)));
            CompletableFuture<Long> first = logs.cutAtNextSync(directory);
            log.sync();
            assertThat(first).isCompletedWithValue(2L);

            log.save(new HardState(1, 1, 4), List.of(Entry.empty(1, 2), Entry.empty(1, 3), Entry.empty(1, 4)));
            log.saveMark(mark);
            log.release(mark.index());
            assertThat(log.purge(1)).isOne();
        }
        assertThat(disk.list(directory)).containsExactly("0000000000000001-0000000000000002.wal");
        try (WriteAheadLog log = logs.open(directory, mark)) {
            assertThat(log.takeContent().entries()).map(Entry::index).containsExactly(4L);
        }
    }

    @Test
    void noSegmentThatWasPreparedBeforeACrashOutlastsTheCut() throws IOException {
        Disk unreserved = new ForwardingDisk() {
            @Override
            protected Disk delegate() {
                return disk;
            }

            @Override
            public DiskFile create(Path file) throws IOException {
                DiskFile created = super.create(file);
                return new ForwardingDiskFile() {
                    @Override
                    protected DiskFile delegate() {
                        return created;
                    }

                    @Override
                    public boolean reserve(Path path, long from) {
                        return false;
                    }
                };
            }
        };
        SegmentedLogs plain = new SegmentedLogs(unreserved, new SystemClock(), Runnable::run, 4096);
        try (WriteAheadLog log = plain.create(directory, new byte[] {7})) {
            Files.writeString(directory.resolve("1.tmp"), "in the format of an earlier provider");
            var unused = plain.cutAtNextSync(directory);
            log.sync();
            assertThat(disk.list(directory)).allMatch(name -> name.endsWith(".wal"));
        }
    }

    @Test
    void aWithdrawnRequestCutsNothing() throws IOException {
        try (WriteAheadLog log = logs.create(directory, new byte[] {7})) {
            logs.cutAtNextSync(directory).cancel(false);
            log.sync();
        }
        assertThat(disk.list(directory)).hasSize(1);
    }
}
