package dev.quoin.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.env.fixture.Crash;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.FaultyDisk;
import dev.quoin.env.fixture.LogWorkload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The disk fails, and another process goes on. {@code WalCrashContract} crashes the log at every operation. */
class CrashTest {

    private static final long SEGMENT_BYTES = 8192;

    @Test
    void aFailureOfAnyOperationNamesItsCause() throws IOException {
        FaultyDisk counting = FaultyDisk.counting(new Fixture(SEGMENT_BYTES).disk);
        createAndWrite(counting);
        int reported = 0;
        for (long failing = 0; failing < counting.operations(); failing++) {
            try {
                createAndWrite(FaultyDisk.failingFrom(new Fixture(SEGMENT_BYTES).disk, failing));
            } catch (IOException e) {
                assertThat(e).hasStackTraceContaining("injected fault");
                reported++;
            }
        }
        assertThat(reported).isPositive();
    }

    private static void createAndWrite(FaultyDisk disk) throws IOException {
        LogDirectory directory = new Fixture(SEGMENT_BYTES).directory(disk);
        directory.create(Fixture.METADATA).close();
        try (SegmentedLog log = directory.open(SnapshotMark.NONE)) {
            new LogWorkload(1, 30).run(log);
        }
    }

    /** The next process reads from the kernel's memory what is not on the disk, and must not build on it. */
    @Test
    void whatAFailedSyncLeftInMemoryIsDurableOnceTheLogIsOpenAgain() throws IOException {
        Random random = new Random(3);
        Fixture fixture = new Fixture(SEGMENT_BYTES);
        Entry first = Fixture.entry(1, 1, "one".repeat(400));
        Entry second = Fixture.entry(1, 2, "two");
        try (SegmentedLog log = fixture.create()) {
            fixture.disk.failNextSync();
            assertThatThrownBy(() -> log.save(Fixture.state(1, 0), List.of(first)))
                    .hasMessageContaining("injected fault");
        }
        CrashableDisk restarted = fixture.disk.crashed(Crash.KEEP_UNSYNCED, random);
        try (SegmentedLog log = fixture.directory(restarted).open(SnapshotMark.NONE)) {
            assertThat(log.takeContent().entries()).containsExactly(first);
            log.save(Fixture.state(1, 1), List.of(second));
        }

        CrashableDisk afterPowerLoss = restarted.crashed(Crash.LOSE_UNSYNCED, random);

        assertThat(Fixture.reopen(fixture.directory(afterPowerLoss)).entries()).containsExactly(first, second);
    }

    /** Only the end of the log is written again, so no sync may have more than that to lose. */
    @Test
    void aFailedSyncOfALongSaveLosesNothingThatTheNextProcessReads() throws IOException {
        Random random = new Random(4);
        Fixture fixture = new Fixture(64 << 20);
        List<Entry> many = new ArrayList<>();
        for (int i = 1; i <= 24; i++) {
            many.add(Fixture.entry(1, i, "x".repeat(SegmentWriter.UNSYNCED_BYTES_MAX / 12)));
        }
        try (SegmentedLog log = fixture.create()) {
            fixture.disk.failNextSync();
            assertThatThrownBy(() -> log.save(Fixture.state(1, 0), many)).hasMessageContaining("injected fault");
        }
        CrashableDisk restarted = fixture.disk.crashed(Crash.KEEP_UNSYNCED, random);
        List<Entry> read;
        try (SegmentedLog log = fixture.directory(restarted).open(SnapshotMark.NONE)) {
            read = log.takeContent().entries();
            log.sync();
        }

        CrashableDisk afterPowerLoss = restarted.crashed(Crash.LOSE_UNSYNCED, random);

        assertThat(read).isNotEmpty();
        assertThat(Fixture.reopen(fixture.directory(afterPowerLoss)).entries()).isEqualTo(read);
    }
}
