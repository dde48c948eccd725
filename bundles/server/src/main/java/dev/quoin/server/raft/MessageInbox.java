package dev.quoin.server.raft;

import dev.quoin.api.jvm.MemberJvm;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.Message;
import dev.quoin.server.concurrent.SerialExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The queue of other members' messages for Raft's thread, bounded in count and bytes. At the bound on the count,
 * appends, heartbeats, proposals and read requests are dropped. Votes and responses, which are small and few, are
 * dropped only at twice that count.
 */
final class MessageInbox {

    private static final int WAITING_MAX = 4_096;
    static final long WAITING_BYTES_MAX = Math.min(128, (MemberJvm.heapBytes() >> 20) / 8) << 20;

    private final SerialExecutor executor;
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicLong waitingBytes = new AtomicLong();

    MessageInbox(SerialExecutor executor) {
        this.executor = executor;
    }

    /** Queues a message for {@code step}; false if it was dropped. Any thread. */
    boolean take(Message message, Consumer<Message> step) {
        long bytes = bytes(message);
        int most = sentAgain(message) ? WAITING_MAX : 2 * WAITING_MAX;
        boolean alone = waiting.get() == 0;
        if (waiting.get() >= most || (!alone && waitingBytes.get() + bytes > WAITING_BYTES_MAX)) {
            return false;
        }
        waiting.incrementAndGet();
        waitingBytes.addAndGet(bytes);
        executor.submit(() -> {
            waiting.decrementAndGet();
            waitingBytes.addAndGet(-bytes);
            step.accept(message);
        });
        return true;
    }

    private static boolean sentAgain(Message message) {
        return switch (message.type()) {
            case APP, HEARTBEAT, PROP, READ_INDEX -> true;
            default -> false;
        };
    }

    private static long bytes(Message message) {
        long bytes = message.context().length;
        for (Entry entry : message.entries()) {
            bytes += entry.size();
        }
        return bytes;
    }
}
