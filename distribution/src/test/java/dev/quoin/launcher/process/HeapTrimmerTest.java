package dev.quoin.launcher.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeapTrimmerTest {
    private final HeapTrimmer trimmer = new HeapTrimmer();

    @Test
    void collectsEachTimeTheHeapHasOutgrownItsData() {
        assertThat(isDue(128, 100)).isFalse();
        assertThat(isDue(220, 140)).isTrue();
        assertThat(isDue(140, 40)).isFalse();
        assertThat(isDue(200, 130)).isTrue();
    }

    @Test
    void keepsStillWhileTheDataGrowWithTheHeap() {
        for (long heap = 128; heap < 16_000; heap += heap / 10) {
            assertThat(isDue(heap, heap * 3 / 10 + 48)).as("%d MiB", heap).isFalse();
        }
    }

    @Test
    void doesNotRepeatACollectionThatDidNotShrinkTheHeap() {
        isDue(128, 100);
        assertThat(isDue(4_096, 4_000)).isTrue();
        assertThat(isDue(4_096, 4_000)).isFalse();
    }

    private boolean isDue(long heapMebibytes, long freeMebibytes) {
        return trimmer.isDue(heapMebibytes << 20, freeMebibytes << 20);
    }
}
