package dev.quoin.backend.migration;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SyncSpacingTest {
    private static final long MILLI = 1_000_000;

    private long nanos = -5 * MILLI;
    private long slept;
    private final SyncSpacing spacing = new SyncSpacing(() -> nanos, time -> {
        nanos += time;
        slept += time;
    });

    @ParameterizedTest
    @CsvSource({"40, 10, 30", "10, 10, 0", "2, 10, 0", "950, 0, 950"})
    void waitsForWhatTheWorkBetweenTwoSyncsLacksOfTheFirstOnesTime(long syncMillis, long workMillis, long waitMillis) {
        for (int i = 0; i < 4; i++) {
            spacing.beforeSync(() -> false);
            assertThat(slept).isEqualTo(i * waitMillis * MILLI);
            nanos += syncMillis * MILLI;
            spacing.afterSync();
            nanos += workMillis * MILLI;
        }
    }

    @Test
    void aWaitThatIsWaivedEndsSoon() {
        spacing.beforeSync(() -> false);
        nanos += 60_000 * MILLI;
        spacing.afterSync();
        spacing.beforeSync(() -> slept > 0);
        assertThat(slept).isEqualTo(100 * MILLI);
    }
}
