package dev.quoin.server.raft;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.Message;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.server.concurrent.SerialExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The queue of other members' messages for Raft's thread, bounded in count and bytes. At the bound on the count,
 * appends, heartbeats, proposals and read requests are dropped. Votes and responses, which are small and few, are
 * dropped only at twice that count. Large messages never take the room of small ones.
 */
final class MessageInbox {

    private static final int WAITING_MAX = 4_096;
    static final long WAITING_BYTES_MAX = MemoryShare.INBOX.bytes();
    private static final long SMALL_BYTES_MAX = MemoryShare.SMALL_MESSAGES.bytes() / 2;

    private final SerialExecutor executor;
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicLong largeBytes = new AtomicLong();
    private final AtomicLong smallBytes = new AtomicLong();

    MessageInbox(SerialExecutor executor) {
        this.executor = executor;
    }

    /** Queues a message for {@code step}; false if it was dropped. Any thread. */
    boolean take(Message message, Consumer<Message> step) {
        long bytes = bytes(message);
        int most = sentAgain(message) ? WAITING_MAX : 2 * WAITING_MAX;
        boolean small = bytes <= LogRoom.SMALL_ENTRY_BYTES;
        AtomicLong waitingBytes = small ? smallBytes : largeBytes;
        long before = waitingBytes.get();
        boolean fits = bytes == 0 || before == 0 || before + bytes <= (small ? SMALL_BYTES_MAX : WAITING_BYTES_MAX);
        if (waiting.get() >= most || !fits) {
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
