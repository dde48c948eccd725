package dev.quoin.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.log.LogSource;
import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.raft.Status;
import dev.quoin.api.raft.Status.ProgressState;
import dev.quoin.env.fixture.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Most entries here count for one mebibyte, so an index is also a size. */
class CommittedLogTest {

    private static final long MIB = 1 << 20;
    private static final byte[] LARGE = new byte[(int) MIB - EntryBlocks.ENTRY_OVERHEAD_BYTES];
    private static final long FOLLOWER = 2;

    private final ManualClock clock = new ManualClock();
    private CommittedLog log = new CommittedLog(SnapshotMetadata.EMPTY, OptionalLong.empty(), clock);
    private long last;

    @Test
    void theCacheHasEightMebibytesAndAllThatIsNotAppliedOrDurable() {
        add(100, LARGE);
        log.holdForFollower(FOLLOWER, 3);
        log.holdForBackup(3);
        assertThat(log.lastUncached(1, 100, true, true)).isEqualTo(92);
        assertThat(log.lastUncached(1, 40, true, true)).isEqualTo(40);
    }

    @Test
    void theCacheGrowsForAReaderThatCannotBeServedFromTheWal() {
        add(20, LARGE);
        assertThat(log.lastUncached(1, 20, false, false)).isEqualTo(12);
        log.holdForSnapshot(5);
        log.holdForBackup(7);
        assertThat(log.lastUncached(1, 20, false, true)).isEqualTo(5);
        assertThat(log.lastUncached(1, 20, true, false)).isEqualTo(7);

        long eighthOfHeap = Runtime.getRuntime().maxMemory() / 8 / MIB;
        add((int) eighthOfHeap, LARGE);
        assertThat(log.lastUncached(1, last, false, false)).isEqualTo(20);
    }

    @Test
    void entriesAreSuppliedWhileTheyAreSmallerThanTheStore() {
        add(300, LARGE);
        log.snapshotSaved(300, 200 * MIB);
        assertThat(floor()).isEqualTo(100);
        assertThat(log.lastUnread()).isEqualTo(100);
        log.snapshotSaved(300, 0);
        assertThat(floor()).as("the least that is kept").isEqualTo(236);
    }

    @Test
    void aSmallStoreKeepsAsManyEntriesAsEtcd() {
        add(20_000, new byte[10]);
        log.snapshotSaved(19_000, 0);
        assertThat(floor()).isEqualTo(14_000);
    }

    @Test
    void aChosenNumberOfEntriesIsKeptWhateverTheirSize() {
        log = new CommittedLog(SnapshotMetadata.EMPTY, OptionalLong.of(200), clock);
        add(300, LARGE);
        log.snapshotSaved(290, 0);
        assertThat(floor()).isEqualTo(90);
        log.snapshotSaved(300, 1_000 * MIB);
        assertThat(floor()).isEqualTo(100);
    }

    @Test
    void aFollowerHoldsTheLogDuringItsSnapshotAndWhileItReads() {
        add(100, LARGE);
        log.holdForSnapshot(10);
        log.giveUpTo(100);
        for (int minute = 0; minute < 5; minute++) {
            clock.pass(Duration.ofMinutes(1));
            tick(ProgressState.SNAPSHOT, 0, 11);
        }
        assertThat(floor()).isEqualTo(10);

        clock.pass(Duration.ofSeconds(29));
        log.holdForFollower(FOLLOWER, 30);
        clock.pass(Duration.ofSeconds(29));
        tick(ProgressState.REPLICATE, 20, 31);
        assertThat(floor()).isEqualTo(20);
        clock.pass(Duration.ofSeconds(2));
        tick(ProgressState.REPLICATE, 20, 31);
        assertThat(floor()).isEqualTo(100);
    }

    @Test
    void aFollowerThatNeedsASnapshotAnywayHoldsNothing() {
        add(100, LARGE);
        log.giveUpTo(50);
        tick(ProgressState.SNAPSHOT, 3, 101);
        tick(ProgressState.PROBE, 3, 4);
        log.giveUpTo(100);
        assertThat(floor()).isEqualTo(100);
    }

    @Test
    void aHoldEndsAtAGibibyteOrTwiceTheStore() {
        add(1_500, LARGE);
        log.holdForBackup(0);
        log.snapshotSaved(1_500, 700 * MIB);
        assertThat(floor()).isEqualTo(100);
        log.holdForBackup(100);
        log.snapshotSaved(1_500, 0);
        assertThat(floor()).isEqualTo(1_500 - 1_024);
    }

    @Test
    void nothingBeforeAnInstalledSnapshotOrAnUnreadableBlockIsSupplied() {
        add(10, LARGE);
        log.unreadable(log.blockOf(4));
        assertThat(floor()).isEqualTo(4);
        log.restartAfter(new SnapshotMetadata(ConfState.EMPTY, 30, 7));
        assertThat(log.term(10)).isEqualTo(LogSource.UNKNOWN_TERM);
        assertThat(log.term(30)).isEqualTo(7);
    }

    @Test
    void theNumberOfBlocksIsBounded() {
        for (int block = 0; block < EntryBlocks.BLOCKS_MAX + 3; block++) {
            add(1, new byte[0]);
            log.endBlock();
        }
        assertThat(floor()).isEqualTo(3);
    }

    @Test
    void blocksHaveTheTermsAndChecksumsOfTheirEntries() {
        Random random = new Random(5);
        List<Entry> entries = new ArrayList<>();
        for (long index = 1, term = 1; index <= 2_000; index++, term += random.nextInt(100) == 0 ? 1 : 0) {
            byte[] data = new byte[1 + random.nextInt(30_000)];
            random.nextBytes(data);
            entries.add(new Entry(EntryType.NORMAL, term, index, data));
        }
        log.add(entries);
        log.endBlock();
        log.giveUpTo(777);
        assertThat(floor()).isEqualTo(777);
        for (Entry entry : entries.subList(777, entries.size())) {
            assertThat(log.term(entry.index())).isEqualTo(entry.term());
            EntryBlock block = log.blockOf(entry.index());
            List<Entry> same = new ArrayList<>(entries.subList((int) block.first() - 1, (int) block.last()));
            assertThat(block.matches(same)).isTrue();
            assertThat(block.matches(same.subList(0, same.size() - 1))).isFalse();
            same.set(same.indexOf(entry), new Entry(EntryType.CONF_CHANGE, entry.term(), entry.index(), entry.data()));
            assertThat(block.matches(same)).isFalse();
        }
    }

    private void add(int count, byte[] data) {
        for (int i = 0; i < count; i++) {
            log.add(List.of(new Entry(EntryType.NORMAL, 1, ++last, data)));
        }
    }

    private void tick(ProgressState state, long match, long next) {
        log.tick(Map.of(FOLLOWER, new Status.Progress(state, match, next, 0, true, false, 0, false)));
    }

    private long floor() {
        long index = 0;
        while (log.term(index) == LogSource.UNKNOWN_TERM) {
            index++;
        }
        return index;
    }
}
