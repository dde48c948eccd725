package dev.quoin.provider.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.api.env.Disk;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.wal.DamagedLogException;
import dev.quoin.api.wal.LogContent;
import dev.quoin.api.wal.SalvagedLog;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.env.fixture.Crash;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.LogWorkload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Adds crashes, failed syncs and damage to {@link WalContract}, for a provider that does all its I/O through the disk or
 * the next provider. The disk is then in memory. A crash loses, keeps or tears what was not synced, in sectors of 512
 * bytes.
 */
public abstract class WalCrashContract extends WalContract {

    private static final List<Entry> ENTRIES = entries(10);
    private static final int DAMAGED_INDEX = 4;

    /** Returns whether the provider can salvage and repair a damaged log. If not, that test is skipped. */
    protected boolean repairs() {
        return true;
    }

    private LogCrashes crashes() {
        return new LogCrashes(root, this::logsOn);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void opensToWhatWasAcknowledgedAfterACrashAtEveryOperation(long seed) throws IOException {
        crashes().atEveryOperation(seed);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {11, 12})
    void opensAfterASecondCrashWhileItIsOpened(long seed) throws IOException {
        crashes().whileTheLogIsOpenedAfterACrash(seed);
    }

    @Test
    void aCrashWhileALogIsCreatedLeavesAWholeLogOrNone() throws IOException {
        crashes().whileTheLogIsCreated();
    }

    @Test
    void reportsAFailedSyncAndBuildsOnNothingThatItHasLost() throws IOException {
        crashes().afterAFailedSync();
    }

    @Test
    void aVoteAMarkAndASyncAreDurable() throws IOException {
        CrashableDisk disk = Crashes.diskWith(root);
        SnapshotMark mark = new SnapshotMark(1, 1, null);
        try (WriteAheadLog log = logsOn(disk).create(directory(), metadata())) {
            log.save(new HardState(1, 0, 1), ENTRIES);
            log.save(new HardState(1, 7, 1), List.of());
            assertThat(read(afterPowerLoss(disk), SnapshotMark.NONE).hardState())
                    .isEqualTo(new HardState(1, 7, 1));
            log.saveMark(mark);
            assertThat(logsOn(afterPowerLoss(disk)).newestMark(directory())).contains(mark);
            log.save(new HardState(1, 7, 2), List.of());
            log.sync();
            assertThat(read(afterPowerLoss(disk), mark).hardState()).isEqualTo(new HardState(1, 7, 2));
        }
    }

    @Test
    void damageBeforeTheEndIsReportedAndNeverTakenForATornRecord() throws IOException {
        CrashableDisk disk = damagedLog();
        try {
            // The provider may have a second copy.
            assertThat(read(disk, SnapshotMark.NONE).entries()).isEqualTo(ENTRIES);
        } catch (IOException e) {
            assertThat(e).isInstanceOf(DamagedLogException.class);
        }
    }

    @Test
    void salvagesTheEntriesAroundDamageAndBeginsAgainFromASnapshot() throws IOException {
        assumeTrue(repairs(), "the provider does not repair logs");
        SalvagedLog salvaged = logsOn(damagedLog()).salvage(directory(), SnapshotMark.NONE);
        assertThat(salvaged.metadata()).isEqualTo(metadata());
        assertThat(salvaged.hardState()).isEqualTo(state(1, 10));
        assertThat(salvaged.entries()).isSubsetOf(ENTRIES).containsAll(ENTRIES.subList(DAMAGED_INDEX, 10));

        CrashableDisk anew = damagedLog();
        SnapshotMark covering = new SnapshotMark(6, 1, null);
        logsOn(anew).beginAnew(directory(), SnapshotMark.NONE, covering);
        assertThat(LogWorkload.State.of(read(afterPowerLoss(anew), covering)))
                .isEqualTo(new LogWorkload.State(state(1, 10), ENTRIES.subList(6, 10)));

        CrashableDisk behind = damagedLog();
        SnapshotMark earlier = new SnapshotMark(2, 1, null);
        logsOn(behind).beginBehind(directory(), SnapshotMark.NONE, earlier);
        assertThat(LogWorkload.State.of(read(afterPowerLoss(behind), earlier)))
                .isEqualTo(new LogWorkload.State(state(1, 2), List.of()));
    }

    /** A log with a flipped bit among the bytes that one save in its middle has written. */
    private CrashableDisk damagedLog() throws IOException {
        CrashableDisk disk = Crashes.diskWith(root);
        List<Crashes.Spot> spots = new ArrayList<>();
        try (WriteAheadLog log = logsOn(disk).create(directory(), metadata())) {
            for (Entry entry : ENTRIES) {
                spots.add(Crashes.writtenBy(
                        disk, directory(), same -> log.save(state(1, entry.index()), List.of(entry))));
            }
        }
        spots.get(DAMAGED_INDEX - 1).damage(disk);
        return disk;
    }

    private static CrashableDisk afterPowerLoss(CrashableDisk disk) {
        return disk.crashed(Crash.LOSE_UNSYNCED, new Random(0));
    }

    private LogContent read(Disk disk, SnapshotMark from) throws IOException {
        try (WriteAheadLog log = logsOn(disk).open(directory(), from)) {
            return log.takeContent();
        }
    }
}
