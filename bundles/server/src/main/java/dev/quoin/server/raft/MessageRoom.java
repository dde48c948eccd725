package dev.quoin.server.raft;

import dev.quoin.api.shares.MemoryShare;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Heap for other members' messages while they wait. Any thread.
 *
 * <p>Nobody sends a dropped proposal again, so its client times out. {@link MessageInbox} and {@link ForwardedProposals} therefore
 * share one room for messages of any size, and each has a reserve for small ones beside it.
 */
final class MessageRoom {
    private final LongSupplier limit;
    private final AtomicLong used = new AtomicLong();

    MessageRoom(LongSupplier limit) {
        this.limit = limit;
    }

    /** Returns one of the two reserves for small messages. */
    static MessageRoom reserve() {
        LongSupplier both = MemoryShare.SMALL_MESSAGES.limit();
        return new MessageRoom(() -> both.getAsLong() / 2);
    }

    /** Takes bytes from the reserve if they are few, or else from this room. Returns the room that gave them, or null if none did. */
    @Nullable
    MessageRoom take(long bytes, MessageRoom reserve) {
        if (bytes == 0 || (bytes <= LogRoom.SMALL_ENTRY_BYTES && reserve.take(bytes))) {
            return reserve;
        }
        return take(bytes) ? this : null;
    }

    /** An empty room takes a message of any size. */
    private boolean take(long bytes) {
        for (long before = used.get(); before == 0 || before + bytes <= limit.getAsLong(); before = used.get()) {
            if (used.compareAndSet(before, before + bytes)) {
                return true;
            }
        }
        return false;
    }

    void release(long bytes) {
        used.addAndGet(-bytes);
    }
}
