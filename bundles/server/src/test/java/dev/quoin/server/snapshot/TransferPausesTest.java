package dev.quoin.server.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.env.fixture.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class TransferPausesTest {

    private final ManualClock clock = new ManualClock();
    private final TransferPauses pauses = new TransferPauses(clock);

    @Test
    void eachFailureDoublesThePauseOfThatMemberUpToALimit() {
        for (int seconds : new int[] {1, 2, 4, 8, 16, 30, 30}) {
            // However long the transfer takes.
            clock.pass(Duration.ofMinutes(5));
            pauses.failed(2);
            clock.pass(Duration.ofSeconds(seconds).minusMillis(1));
            assertThat(pauses.allow(2)).isFalse();
            assertThat(pauses.allow(3)).isTrue();
            clock.pass(Duration.ofMillis(1));
            assertThat(pauses.allow(2)).isTrue();
        }
    }

    @Test
    void aSuccessOrALongTimeWithoutASnapshotEndsTheSeries() {
        pauses.failed(2);
        pauses.succeeded(2);
        assertThat(pauses.failed(2)).hasSeconds(1);
        clock.pass(Duration.ofMinutes(1));
        assertThat(pauses.allow(2)).isTrue();
        assertThat(pauses.failed(2)).hasSeconds(1);
    }
}
