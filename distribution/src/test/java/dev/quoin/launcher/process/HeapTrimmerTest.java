package dev.quoin.launcher.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HeapTrimmerTest {
    private final HeapTrimmer trimmer = new HeapTrimmer(128 << 20, true);

    @Test
    void aCollectorThatStopsTheProcessNeverRunsByTheClock() {
        HeapTrimmer serial = new HeapTrimmer(128 << 20, false);
        assertThat(serial.isDue(150 << 20, 20 << 20)).isTrue();
        serial.collected(200 << 20);
        for (int check = 0; check < 10 * HeapTrimmer.CHECKS_BETWEEN_REGULAR; check++) {
            assertThat(serial.isDue(200 << 20, 20 << 20)).isFalse();
        }
    }

    @Test
    void aSmallHeapIsCollectedEachTimeGarbageHasMadeItGrow() {
        HeapTrimmer serial = new HeapTrimmer(128 << 20, false);
        for (int round = 0; round < 3; round++) {
            assertThat(serial.isDue(128 << 20, 10 << 20)).isFalse();
            assertThat(serial.isDue(131 << 20, 10 << 20)).isTrue();
            serial.collected(128 << 20);
        }
    }

    @Test
    void collectsEachTimeTheHeapHasOutgrownItsData() {
        assertThat(isDue(128, 100)).isFalse();
        assertThat(isDue(220, 140)).isTrue();
        assertThat(isDue(140, 40)).isFalse();
        assertThat(isDue(200, 130)).isTrue();
    }

    @Test
    void keepsStillWhileTheDataGrowWithTheHeap() {
        for (long heap = 128; heap < 16_000; heap += heap / 5) {
            assertThat(isDue(heap, heap * 3 / 10 + 48)).as("%d MiB", heap).isFalse();
        }
    }

    @Test
    void doesNotRepeatACollectionThatDidNotShrinkTheHeap() {
        isDue(128, 100);
        assertThat(isDue(4_096, 4_000)).isTrue();
        assertThat(isDue(4_096, 4_000)).isFalse();
    }

    @Test
    void collectsRegularlyUntilTheHeapIsBackAtItsInitialSize() {
        assertThat(collectionsIn(1, 400)).isEqualTo(1);
        assertThat(collectionsIn(1, 300)).isEqualTo(1);
        assertThat(collectionsIn(1, 200)).isEqualTo(1);
        assertThat(collectionsIn(100, 128)).isZero();
    }

    @Test
    void leavesAHeapThatItsDataFillAloneUntilItsSizeChanges() {
        assertThat(collectionsIn(100, 200)).isEqualTo(2);
        assertThat(collectionsIn(100, 204)).isEqualTo(2);
    }

    @Test
    void collectsAHeapThatHasOutgrownItsDataBeforeTheFirstCheck() {
        assertThat(isDue(400, 300)).isTrue();
    }

    @Test
    void waitsAWholeIntervalAfterEachCollection() {
        assertThat(collectionsIn(1, 400)).isEqualTo(1);
        assertThat(isDue(300, 20)).isFalse();
    }

    @Test
    void twoRegularCollectionsFollowOneThatDidNotShrinkTheHeap() {
        assertThat(isDue(400, 300)).isTrue();
        assertThat(collectionsIn(100, 400)).isEqualTo(2);
    }

    /** Counts the collections of a heap that has little free space, in so many regular intervals. */
    private long collectionsIn(int intervals, long heapMebibytes) {
        return IntStream.range(0, intervals * HeapTrimmer.CHECKS_BETWEEN_REGULAR)
                .filter(check -> isDue(heapMebibytes, 20))
                .count();
    }

    private boolean isDue(long heapMebibytes, long freeMebibytes) {
        return trimmer.isDue(heapMebibytes << 20, freeMebibytes << 20);
    }
}
