package dev.quoin.server.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.server.fixture.ScriptedRaft;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class CommitNoticeTest {

    private final ScriptedRaft raft = new ScriptedRaft();
    private final HeldLane lane = new HeldLane();
    private final CommitNotice notice = new CommitNotice(lane);

    @Test
    void tellsWhatNoAppendHasToldMeanwhile() {
        commit(5);
        lane.timed.remove().run();
        assertThat(raft.commitNotices).isEqualTo(1);
        notice.observe(raft);
        assertThat(lane.timed).as("there is nothing to tell any more").isEmpty();
    }

    @Test
    void isSilentWhereAnAppendHasTold() {
        commit(5);
        raft.commitTold = 5;
        lane.timed.remove().run();
        assertThat(raft.commitNotices).isZero();
    }

    @Test
    void givesWhatWasCommittedLaterItsOwnTime() {
        commit(5);
        raft.commitTold = 5;
        commit(6);
        assertThat(lane.timed).as("one waits at a time").hasSize(1);
        lane.timed.remove().run();
        assertThat(raft.commitNotices).isZero();
        notice.observe(raft);
        lane.timed.remove().run();
        assertThat(raft.commitNotices).isEqualTo(1);
    }

    private void commit(long index) {
        raft.commitTold = Math.min(raft.commitTold, index - 1);
        raft.committed = index;
        notice.observe(raft);
    }

    /** Keeps what is to run later until a test takes it. */
    private static final class HeldLane implements SerialExecutor {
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
