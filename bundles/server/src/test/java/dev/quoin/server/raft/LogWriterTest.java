package dev.quoin.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.server.concurrent.ThreadExecutors;
import dev.quoin.server.fixture.ForgetfulLog;
import dev.quoin.server.fixture.NobodyListens;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** When the commit index reaches the log. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LogWriterTest {

    private final List<HardState> saved = new CopyOnWriteArrayList<>();
    private final AtomicInteger syncs = new AtomicInteger();
    private final LogWriter writer = new LogWriter(
            new RecordingLog(), snapshot -> {}, new DiskStall(new ManualClock(), 800), false, new ThreadExecutors());

    private final class RecordingLog extends ForgetfulLog {
        @Override
        public void save(HardState hardState, List<Entry> entries) {
            if (!hardState.isEmpty()) {
                saved.add(hardState);
            }
        }

        @Override
        public void sync() {
            syncs.incrementAndGet();
        }
    }

    @BeforeEach
    void start() {
        writer.start(new NobodyListens());
    }

    @AfterEach
    void close() throws IOException {
        writer.close(true, null);
    }

    @Test
    void aSoleLeaderRecordsTheCommitWithItsEntries() {
        writer.saveAlone(new HardState(2, 1, 4), List.of(), false);
        writer.saveAlone(HardState.EMPTY, List.of(Entry.empty(2, 5), Entry.empty(2, 6)), true);
        writer.postpone(new HardState(2, 1, 6));
        writer.tick();
        drain();

        assertThat(saved).containsExactly(new HardState(2, 1, 4), new HardState(2, 1, 6));
    }

    @Test
    void entriesOfAFollowerOrOfAnEarlierTermAreNotRecordedAsCommitted() {
        writer.saveAlone(new HardState(2, 1, 4), List.of(Entry.empty(2, 5)), false);
        writer.saveAlone(new HardState(3, 1, 4), List.of(Entry.empty(2, 6)), true);

        assertThat(saved).containsExactly(new HardState(2, 1, 4), new HardState(3, 1, 4));
    }

    @Test
    void aTickWritesThePostponedCommitIndexOnceAndWithoutASync() {
        writer.postpone(new HardState(2, 1, 5));
        writer.postpone(new HardState(2, 1, 6));
        assertThat(saved).isEmpty();

        // Waits for the tick's own write: drain() would write the postponed state too.
        writer.tick();
        while (saved.isEmpty()) {
            Thread.onSpinWait();
        }
        writer.tick();
        drain();

        assertThat(saved).containsExactly(new HardState(2, 1, 6));
        assertThat(syncs).hasValue(0);
    }

    private void drain() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        writer.saveThen(HardState.EMPTY, List.of(), () -> done.complete(true));
        done.join();
    }
}
