package dev.quoin.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.server.concurrent.SerialExecutor;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class MessageInboxTest {
    private static final int WAITING_MAX = 4_096;
    private static final int MEBIBYTES_MAX = 4;
    private static final Message BEAT = Message.of(MessageType.HEARTBEAT, 1, 2, 5);
    private static final Message VOTE = Message.of(MessageType.VOTE, 1, 2, 5);
    /** All of them share the array. */
    private static final Entry MEBIBYTE = new Entry(EntryType.NORMAL, 5, 1, new byte[1 << 20]);

    private final BusyExecutor executor = new BusyExecutor();
    private final MessageInbox inbox = new MessageInbox(executor, new MessageRoom(() -> MEBIBYTES_MAX << 20));

    @Test
    void whatIsSentAgainAnywayIsPassedOverWhereTooManyWait() {
        assertThat(taken(BEAT, WAITING_MAX + 1)).isEqualTo(WAITING_MAX);
        executor.waiting.remove().run();
        assertThat(taken(BEAT, 2)).as("there is room for one again").isEqualTo(1);
    }

    @Test
    void votesArePassedOverAtTwiceThatNumberOnly() {
        assertThat(taken(BEAT, WAITING_MAX)).isEqualTo(WAITING_MAX);
        assertThat(taken(VOTE, WAITING_MAX + 1)).isEqualTo(WAITING_MAX);
    }

    @Test
    void bytesAreBoundedToo() {
        assertThat(taken(append(1), MEBIBYTES_MAX + 1)).isEqualTo(MEBIBYTES_MAX);
        executor.waiting.remove().run();
        assertThat(taken(append(1), 2)).as("there is room for one again").isEqualTo(1);
    }

    @Test
    void aMessageBeyondTheBoundIsTakenWhereNoOtherWaits() {
        assertThat(taken(append(MEBIBYTES_MAX + 1), 2)).isEqualTo(1);
    }

    /** How many of so many equal messages are taken. */
    private int taken(Message message, int count) {
        int taken = 0;
        for (int i = 0; i < count; i++) {
            taken += inbox.take(message, stepped -> {}) ? 1 : 0;
        }
        return taken;
    }

    private static Message append(int mebibytes) {
        List<Entry> entries = Collections.nCopies(mebibytes, MEBIBYTE);
        return Message.builder(MessageType.APP).to(1).from(2).entries(entries).build();
    }

    /** Runs nothing until a test does. */
    private static final class BusyExecutor implements SerialExecutor {
        private final Queue<Runnable> waiting = new ArrayDeque<>();

        @Override
        public void submit(Runnable task) {
            waiting.add(task);
        }

        @Override
        public void start(Consumer<Throwable> onFailure) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean quiet() {
            return waiting.isEmpty();
        }

        @Override
        public <T> T ask(Supplier<T> question) {
            return question.get();
        }

        @Override
        public void close() {}
    }
}
