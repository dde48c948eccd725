package dev.quoin.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.shares.MemoryShare;
import org.junit.jupiter.api.Test;

/** With the sizes of the smallest heap. */
class MessageRoomTest {
    private static final int SMALL = LogRoom.SMALL_ENTRY_BYTES;
    private static final long SHARED = MemoryShare.INBOX.bytesOf(MemoryShare.SMALLEST_HEAP_BYTES);
    private static final long RESERVE = MemoryShare.SMALL_MESSAGES.bytesOf(MemoryShare.SMALLEST_HEAP_BYTES) / 2;

    private final MessageRoom shared = new MessageRoom(() -> SHARED);
    private final MessageRoom reserve = new MessageRoom(() -> RESERVE);

    @Test
    void aBurstOfSmallMessagesFillsTheReserveAndThenTheSharedRoom() {
        assertThat(taken(SMALL)).isEqualTo((RESERVE + SHARED) / SMALL);
        shared.release(SMALL);
        assertThat(shared.take(SMALL, reserve)).isSameAs(shared);
        assertThat(shared.take(0, reserve)).as("a heartbeat").isNotNull();
    }

    @Test
    void allThatTwoFollowersForwardFitsAndLeavesTheReserve() {
        long forwardedByOne = MemoryShare.LOG.bytesOf(MemoryShare.SMALLEST_HEAP_BYTES) / 2;
        assertThat(taken(forwardedByOne)).isEqualTo(2);
        assertThat(taken(SMALL + 1)).isPositive();
        assertThat(taken(SMALL)).isGreaterThanOrEqualTo(RESERVE / SMALL);
    }

    private long taken(long bytes) {
        long count = 0;
        while (shared.take(bytes, reserve) != null) {
            count++;
        }
        return count;
    }
}
