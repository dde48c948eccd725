package dev.quoin.api.shares;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.shares.MemoryShare.Place;
import java.util.Arrays;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class MemoryShareTest {
    private static final long MIB = 1 << 20;

    // What lib/size-memory.sh gives a member in the smallest supported container.
    private static final long CONTAINER = 256 * MIB;
    private static final long HEAP = MemoryShare.SMALLEST_HEAP_BYTES;
    private static final long DIRECT = 48 * MIB;

    /** The serial collector keeps one survivor space empty, which is a tenth of the young generation of 12 MiB. */
    private static final long USABLE_HEAP = HEAP - 12 * MIB / 10;

    @Test
    void allSharesFitTheSmallestHeapWithEachEngine() {
        long common = sum(Place.HEAP, USABLE_HEAP);
        assertThat(common + sum(Place.XODUS, USABLE_HEAP)).isLessThan(USABLE_HEAP);
        assertThat(common + sum(Place.MVSTORE, USABLE_HEAP)).isLessThan(USABLE_HEAP);
    }

    @Test
    void allSharesFitEveryLargerHeapBesideAStateOfAnySize() {
        for (long heap = USABLE_HEAP; heap < 20_000 * MIB; heap += heap / 100) {
            for (int tenths = 0; tenths <= 10; tenths++) {
                long state = MemoryShare.STATE.bytesOf(heap) / 10 * tenths;
                long engine = Math.max(sum(Place.XODUS, heap, state), sum(Place.MVSTORE, heap, state));
                assertThat(sum(Place.HEAP, heap, state) + engine)
                        .as("a heap of %d MiB with a state of %d MiB", heap / MIB, state / MIB)
                        .isLessThanOrEqualTo(heap);
                assertThat(MemoryShare.PEER_QUEUE.bytesOf(heap, state))
                        .isGreaterThan(MemoryShare.PEER_WINDOW.bytesOf(heap) + MemoryShare.LARGEST_ENTRY_BYTES);
            }
        }
    }

    @Test
    void theQueuesOfALargeMemberKeepTheirSizesWhileItsKeysLeaveRoom() {
        long heap = 4_096 * MIB;
        long half = MemoryShare.STATE.bytesOf(heap) / 2;
        assertThat(MemoryShare.LOG.bytesOf(heap, half)).isEqualTo(MemoryShare.LOG.bytesOf(heap));
        assertThat(MemoryShare.LOG.bytesOf(heap, 2 * half)).isBetween(64 * MIB, MemoryShare.LOG.bytesOf(heap) / 2);
    }

    @Test
    void aQueueFollowsTheStateInBothDirections() {
        LongSupplier limit = MemoryShare.LOG.limit();
        MemoryShare.setStateBytes(Runtime.getRuntime().maxMemory());
        assertThat(limit.getAsLong()).isEqualTo(MemoryShare.LOG.bytesOf(HEAP));
        MemoryShare.setStateBytes(0);
        assertThat(limit.getAsLong()).isGreaterThan(MemoryShare.LOG.bytesOf(HEAP));
    }

    @Test
    void directAndNativeMemoryFitTheSmallestContainerBesideTheHeap() {
        assertThat(sum(Place.DIRECT, DIRECT)).isLessThan(DIRECT);
        assertThat(HEAP + DIRECT + sum(Place.NATIVE, HEAP)).isLessThan(CONTAINER);
    }

    @Test
    void whatHoldsEntriesHasRoomForTheLargestOne() {
        for (MemoryShare share :
                new MemoryShare[] {MemoryShare.LOG, MemoryShare.INBOX, MemoryShare.PEER_QUEUE, MemoryShare.BATCHES}) {
            assertThat(share.bytesOf(HEAP)).as("%s", share).isGreaterThan(MemoryShare.LARGEST_ENTRY_BYTES);
        }
    }

    /** The JSON gateway is charged five times a value, and one response may take 70 % of the budget. */
    @Test
    void theLargestValueCanBeReadAsJson() {
        assertThat(MemoryShare.CLIENTS.bytesOf(USABLE_HEAP) / 100 * 70)
                .isGreaterThan(5L * (MemoryShare.LARGEST_ENTRY_BYTES + 1_024));
    }

    @Test
    void moreMemoryNeverMakesAShareSmallerAndAQueueHoldsItsWindow() {
        for (long heap = 16 * MIB; heap < 20_000 * MIB; heap += heap / 50) {
            for (MemoryShare share : MemoryShare.values()) {
                assertThat(share.bytesOf(heap + heap / 50)).as("%s", share).isGreaterThanOrEqualTo(share.bytesOf(heap));
            }
            assertThat(MemoryShare.PEER_QUEUE.bytesOf(heap))
                    .isGreaterThan(MemoryShare.PEER_WINDOW.bytesOf(heap) + MemoryShare.LARGEST_ENTRY_BYTES);
        }
    }

    @Test
    void aLargeMemberHasTheSizesThatTheManualStates() {
        long heap = 1_536 * MIB;
        assertThat(MemoryShare.LOG.bytesOf(heap)).isEqualTo(256 * MIB);
        assertThat(MemoryShare.LOG_CACHE.bytesOf(heap)).isEqualTo(8 * MIB);
        assertThat(MemoryShare.CLIENTS.bytesOf(heap)).isEqualTo(384 * MIB);
        assertThat(MemoryShare.CONNECTIONS.bytesOf(heap)).isEqualTo(576 * MIB);
    }

    private static long sum(Place place, long heap, long state) {
        return Arrays.stream(MemoryShare.values())
                .filter(share -> share.place() == place)
                .mapToLong(share -> share.bytesOf(heap, state))
                .sum();
    }

    private static long sum(Place place, long memory) {
        return Arrays.stream(MemoryShare.values())
                .filter(share -> share.place() == place)
                .mapToLong(share -> share.bytesOf(memory))
                .sum();
    }
}
