package dev.quoin.wal;

import static dev.quoin.wal.Fixture.entry;
import static dev.quoin.wal.Fixture.state;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WalException;
import dev.quoin.env.fixture.Crash;
import dev.quoin.env.fixture.LogWorkload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RetainedLogTest {

    private final Fixture fixture = new Fixture(4096);

    /** Always the same one: what is left open is known to it alone. */
    private final LogDirectory directory = fixture.directory();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void givesWhatAReadingOfTheFilesWouldGive(long seed) throws IOException {
        Random random = new Random(seed);
        List<Entry> all = new ArrayList<>();
        SegmentedLog log = directory.create(Fixture.METADATA);
        SnapshotMark mark = SnapshotMark.NONE;
        long commit = 0;
        for (int round = 1; round <= 60; round++) {
            for (int i = random.nextInt(4); i > 0; i--) {
                int kept = (int) commit + random.nextInt(all.size() - (int) commit + 1);
                all.subList(kept, all.size()).clear();
                Entry added = entry(round, kept + 1L, random.nextInt(200), random);
                all.add(added);
                commit += random.nextInt(all.size() - (int) commit + 1);
                log.save(state(round, commit), List.of(added));
            }
            if (commit > mark.index() && random.nextBoolean()) {
                mark = new SnapshotMark(commit, all.get((int) commit - 1).term(), null);
                log.saveMark(mark);
            }
            log.leaveOpen(all.subList(random.nextInt((int) mark.index() + 1), all.size()));
            LogWorkload.State inFiles = inFiles(mark);

            assertThat(directory.newestMark()).contains(mark);
            log = directory.open(mark);

            LogWorkload.State left = LogWorkload.State.of(log.takeContent());
            assertThat(left).isEqualTo(inFiles);
            assertThat(left.entries())
                    .as("the same objects: nothing was read")
                    .usingElementComparator((a, b) -> a == b ? 0 : 1)
                    .isEqualTo(all.subList((int) mark.index(), all.size()));
        }
        log.close();
        assertThat(fixture.reopened().entries()).isEqualTo(all);
    }

    private LogWorkload.State inFiles(SnapshotMark mark) throws IOException {
        try (SegmentedLog copy = fixture.directory(fixture.disk.crashed(Crash.KEEP_UNSYNCED, new Random(0)))
                .open(mark)) {
            return LogWorkload.State.of(copy.takeContent());
        }
    }

    @ParameterizedTest(name = "all but entry {0}")
    @ValueSource(ints = {1, 2})
    void isClosedWhereTheEntriesDoNotReachFromTheMarkToItsEnd(int missing) throws IOException {
        SegmentedLog log = directory.create(Fixture.METADATA);
        List<Entry> entries = List.of(entry(1, 1, "a"), entry(1, 2, "b"));
        log.save(state(1, 1), entries);

        log.leaveOpen(entries.stream().filter(entry -> entry.index() != missing).toList());

        assertThat(LogWorkload.State.of(fixture.reopened()).entries()).isEqualTo(entries);
    }

    @Test
    void isReadWhereItIsOpenedFromAnotherMark() throws IOException {
        SegmentedLog log = directory.create(Fixture.METADATA);
        List<Entry> entries = List.of(entry(1, 1, "a"), entry(1, 2, "b"));
        log.save(state(1, 1), entries);
        log.saveMark(new SnapshotMark(1, 1, null));
        log.leaveOpen(entries);

        try (SegmentedLog again = directory.open(SnapshotMark.NONE)) {
            assertThat(again.takeContent().entries()).isEqualTo(entries);
        }
    }

    @Test
    void keepsOthersOutUntilItIsClosed() throws IOException {
        SegmentedLog log = directory.create(Fixture.METADATA);
        log.leaveOpen(List.of());
        assertThatThrownBy(fixture::reopened).isInstanceOf(WalException.class).hasMessageContaining("in use");

        directory.open(SnapshotMark.NONE).close();

        assertThat(fixture.reopened().entries()).isEmpty();
    }

    @Test
    void isOfNoUseToWhoLeftIt() throws IOException {
        SegmentedLog log = directory.create(Fixture.METADATA);
        log.leaveOpen(List.of());

        assertThatThrownBy(() -> log.save(state(1, 0), List.of(entry(1, 1, "a"))))
                .isInstanceOf(WalException.class);
        log.close();

        try (SegmentedLog again = directory.open(SnapshotMark.NONE)) {
            again.save(state(1, 0), List.of(entry(1, 1, "a")));
        }
        assertThat(fixture.reopened().entries()).hasSize(1);
    }
}
