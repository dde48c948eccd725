package dev.quoin.wal;

import static dev.quoin.wal.Fixture.DIR;
import static dev.quoin.wal.Fixture.entry;
import static dev.quoin.wal.Fixture.state;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.env.DiskFile;
import dev.quoin.api.log.LogReader;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.env.fixture.ManualClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What is read back from the files, beside a list of the same entries. */
class ReadingBackTest {

    private static final int STEPS = 300;

    private final Fixture fixture = new Fixture(2_048);
    private final SegmentedLogs logs = new SegmentedLogs(fixture.disk, new ManualClock(), Runnable::run, 2_048);

    /** The oracle: the log's entries after {@link #base}. */
    private final List<Entry> entries = new ArrayList<>();

    private SnapshotMark base = SnapshotMark.NONE;
    private long term = 1;
    private long commit;
    private long released;

    static LongStream seeds() {
        return LongStream.range(0, 30);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aReaderReturnsTheCommittedEntriesWhileTheLogIsWritten(long seed) throws IOException {
        Random random = new Random(seed);
        int reads = 0;
        try (WriteAheadLog log = logs.create(DIR, Fixture.METADATA);
                LogReader reader = logs.reader(DIR)) {
            for (int step = 0; step < STEPS; step++) {
                write(log, random);
                if (random.nextInt(40) == 0) {
                    released = random.nextLong(released, commit + 1);
                    reader.release(released);
                    log.release(released);
                    log.purge(1);
                }
                long floor = Math.max(released, base.index());
                long from = floor < commit ? random.nextLong(floor, commit) + 1 : commit + 1;
                // Consecutive reads go on where the last one ended.
                for (int left = random.nextInt(4); left > 0 && from <= commit; left--, reads++) {
                    List<Entry> expected = committedOfOneTerm(from, 1 + random.nextInt(20));
                    assertThat(reader.read(expected.get(0).term(), from, from + expected.size()))
                            .isEqualTo(expected);
                    from += expected.size();
                }
            }
        }
        assertThat(reads).isGreaterThan(STEPS / 2);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aStreamedLogHasTheSameEntriesInAnyOrder(long seed) throws IOException {
        Random random = new Random(seed);
        try (WriteAheadLog log = logs.create(DIR, Fixture.METADATA)) {
            for (int step = 0; step < STEPS; step++) {
                write(log, random);
            }
        }
        try (WriteAheadLog log = logs.openStreaming(logs, DIR, base, 1 + random.nextInt(3_000))) {
            List<Entry> streamed = log.takeContent().entries();
            List<Entry> expected = List.copyOf(entries);
            // Later writes change nothing that was read.
            log.save(state(term + 1, commit), List.of(entry(term + 1, commit + 1, "other")));
            assertThat(streamed).isEqualTo(expected);
            for (int i = 0; i < expected.size(); i++) {
                int at = random.nextInt(expected.size());
                assertThat(streamed.get(at)).isEqualTo(expected.get(at));
            }
        }
    }

    @Test
    void onlyAStreamedLogNeedsItsFilesAlsoBehindAWrapper() throws IOException {
        saveHundredEntries();
        WriteAheadLogs wrapper = (WriteAheadLogs) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {WriteAheadLogs.class},
                (proxy, method, arguments) -> method.invoke(logs, arguments));
        List<Entry> streamed;
        try (WriteAheadLog log = logs.openStreaming(wrapper, DIR, SnapshotMark.NONE, 500)) {
            streamed = log.takeContent().entries();
        }
        List<Entry> whole;
        try (WriteAheadLog log = wrapper.open(DIR, SnapshotMark.NONE)) {
            whole = log.takeContent().entries();
        }
        fixture.disk.delete(DIR);

        assertThat(whole).isEqualTo(entries);
        assertThat(streamed.get(99)).isEqualTo(entries.get(99));
        assertThatThrownBy(() -> streamed.get(0)).isInstanceOf(UncheckedIOException.class);
    }

    @Test
    void aReaderFailsForEntriesThatArePurgedOfAnotherTermOrNotWritten() throws IOException {
        saveHundredEntries();
        OldSegments.delete(fixture.disk, DIR, 60, 1);
        try (LogReader reader = logs.reader(DIR)) {
            assertThatThrownBy(() -> reader.read(1, 1, 5)).hasMessageContaining("reaches back to entry 1");
            assertThatThrownBy(() -> reader.read(2, 70, 75)).hasMessageContaining("no entry 70 of term 2");
            assertThatThrownBy(() -> reader.read(1, 99, 102)).hasMessageContaining("no entry 101");
            assertThat(reader.read(1, 70, 101)).isEqualTo(entries.subList(69, 100));
        }
    }

    @Test
    void aReaderFailsAtADamagedRecord() throws IOException {
        saveHundredEntries();
        try (DiskFile file = fixture.disk.open(fixture.segment(0, 0));
                LogReader reader = logs.reader(DIR)) {
            file.write(ByteBuffer.wrap(new byte[] {'!', '!'}), 1_000);
            assertThatThrownBy(() -> reader.read(1, 1, 101)).hasMessageContaining("damaged at offset");
        }
    }

    private void saveHundredEntries() throws IOException {
        try (WriteAheadLog log = logs.create(DIR, Fixture.METADATA)) {
            for (int index = 1; index <= 100; index++) {
                entries.add(entry(1, index, "value".repeat(20)));
                log.save(state(1, index), entries.subList(index - 1, index));
            }
        }
    }

    /** Appends entries, overwrites uncommitted ones in a new term, or installs a snapshot over or beyond them. */
    private void write(WriteAheadLog log, Random random) throws IOException {
        int dice = random.nextInt(100);
        if (dice == 0) {
            base = new SnapshotMark(commit + 1 + random.nextInt(30), ++term, null);
            commit = base.index();
            entries.clear();
            log.saveMark(base);
        } else if (dice < 15) {
            term++;
            entries.subList(random.nextInt((int) (commit - base.index()), entries.size() + 1), entries.size())
                    .clear();
        }
        int before = entries.size();
        for (int left = 1 + random.nextInt(6); left > 0; left--) {
            entries.add(entry(term, base.index() + entries.size() + 1, random.nextInt(300), random));
        }
        if (random.nextInt(3) == 0) {
            commit = random.nextLong(commit, base.index() + entries.size() + 1);
        }
        log.save(state(term, commit), entries.subList(before, entries.size()));
    }

    private List<Entry> committedOfOneTerm(long from, int countMax) {
        int at = (int) (from - base.index() - 1);
        return entries.subList(at, entries.size()).stream()
                .limit(countMax)
                .takeWhile(entry -> entry.index() <= commit
                        && entry.term() == entries.get(at).term())
                .toList();
    }
}
