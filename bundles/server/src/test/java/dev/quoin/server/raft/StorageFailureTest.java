package dev.quoin.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.raft.ReadState;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.raft.SoftState;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.server.concurrent.ThreadExecutors;
import dev.quoin.server.fixture.ForgetfulLog;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An I/O error on the WAL thread or the apply thread is fatal, and the tasks queued after it do not run. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StorageFailureTest {

    private final IOException failure = new IOException("the disk failed");
    private final CompletableFuture<Throwable> reported = new CompletableFuture<>();
    private final RaftListener listener = new RaftListener() {
        @Override
        public void leadership(SoftState state, long term) {}

        @Override
        public void confirmed(ReadState read) {}

        @Override
        public void fatal(String what, Throwable cause) {
            reported.complete(cause);
        }
    };

    @Test
    void neitherAnUnsavedSnapshotNorLaterEntriesAreAcknowledged() throws Exception {
        List<String> acknowledged = new CopyOnWriteArrayList<>();
        LogWriter writer = new LogWriter(
                new ForgetfulLog(),
                snapshot -> {
                    throw failure;
                },
                new DiskStall(new ManualClock(), 800),
                false,
                new ThreadExecutors());
        writer.start(listener);
        try {
            writer.installThen(
                    new Snapshot(SnapshotMetadata.EMPTY, new byte[0]),
                    HardState.EMPTY,
                    () -> acknowledged.add("snapshot"));
            writer.saveThen(HardState.EMPTY, List.of(Entry.empty(1, 1)), () -> acknowledged.add("entries"));
            assertThat(reported.join().getCause()).isSameAs(failure);
        } finally {
            writer.close(true, null);
        }
        assertThat(acknowledged).isEmpty();
    }

    @Test
    void entriesAreNotAppliedAfterOneThatFailed() {
        List<Long> attempted = new CopyOnWriteArrayList<>();
        ApplyLoop loop = new ApplyLoop(new ThreadExecutors());
        loop.start(
                new Applier() {
                    @Override
                    public void apply(List<Entry> entries) throws IOException {
                        attempted.add(entries.get(0).index());
                        throw failure;
                    }

                    @Override
                    public void restore(Snapshot snapshot) {}
                },
                listener);
        try {
            loop.submit(List.of(Entry.empty(1, 1)));
            assertThat(reported.join().getCause()).isSameAs(failure);
            assertThat(loop.tryApply(List.of(Entry.empty(1, 2)))).isFalse();
            loop.submit(List.of(Entry.empty(1, 2)));
        } finally {
            loop.close();
        }
        assertThat(attempted).containsExactly(1L);
    }
}
