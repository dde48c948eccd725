package dev.quoin.server.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.server.fixture.ScriptedRaft;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class CommitNoticeTest {

    private final ScriptedRaft raft = new ScriptedRaft();
    private final HeldExecutor executor = new HeldExecutor();
    private final CommitNotice notice = new CommitNotice(executor);

    @Test
    void tellsWhatNoAppendHasToldMeanwhile() {
        commit(5);
        executor.timed.remove().run();
        assertThat(raft.commitNotices).isEqualTo(1);
        notice.observe(raft);
        assertThat(executor.timed).as("there is nothing to tell any more").isEmpty();
    }

    @Test
    void isSilentWhereAnAppendHasTold() {
        commit(5);
        raft.commitTold = 5;
        executor.timed.remove().run();
        assertThat(raft.commitNotices).isZero();
    }

    @Test
    void givesWhatWasCommittedLaterItsOwnTime() {
        commit(5);
        raft.commitTold = 5;
        commit(6);
        assertThat(executor.timed).as("one waits at a time").hasSize(1);
        executor.timed.remove().run();
        assertThat(raft.commitNotices).isZero();
        notice.observe(raft);
        executor.timed.remove().run();
        assertThat(raft.commitNotices).isEqualTo(1);
    }

    private void commit(long index) {
        raft.commitTold = Math.min(raft.commitTold, index - 1);
        raft.committed = index;
        notice.observe(raft);
    }

    /** Keeps what is to run later until a test takes it. */
    private static final class HeldExecutor implements SerialExecutor {
        private final ArrayDeque<Runnable> timed = new ArrayDeque<>();

        @Override
        public void later(long millis, Runnable task) {
            timed.add(task);
        }

        @Override
        public void start(Consumer<Throwable> onFailure) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void submit(Runnable task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean quiet() {
            return true;
        }

        @Override
        public <T> T ask(Supplier<T> question) {
            return question.get();
        }

        @Override
        public void close() {}
    }
}
