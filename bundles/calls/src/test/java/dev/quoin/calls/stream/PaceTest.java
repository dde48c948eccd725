package dev.quoin.calls.stream;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PaceTest {
    private static final long MILLISECOND = 1_000_000;

    /** Near the end of its range, as {@link System#nanoTime} may be. */
    private long now = Long.MAX_VALUE - 3 * MILLISECOND;

    private final Pace pace = new Pace(() -> now);
    private final Pace.Sender sender = pace.sender();

    @Test
    void pausesUntilTheTimeThatAllSendersBookedHasPassed() {
        pace.sender().sent(100, true);
        sender.sent(60, true);
        assertThat(sender.pauseMillis()).isEqualTo(8);
        now += 6 * MILLISECOND;
        assertThat(sender.pauseMillis()).isEqualTo(2);
        now += 3 * MILLISECOND;
        assertThat(sender.pauseMillis()).isZero();
    }

    @Test
    void pausesForTwentyMillisecondsAtMostAndOwesNothingAfterwards() {
        sender.sent(1_000_000, true);
        assertThat(sender.pauseMillis()).isEqualTo(20);
        now += 20 * MILLISECOND;
        sender.sent(1, true);
        assertThat(sender.pauseMillis()).isZero();
    }

    @Test
    void neverPausesAtAModerateRate() {
        for (int i = 0; i < 1_000; i++) {
            sender.sent(19, true);
            assertThat(sender.pauseMillis()).isZero();
            now += MILLISECOND;
        }
    }

    @Test
    void doesNotDelayAQuietSenderBesideABusyOne() {
        sender.sent(1, true);
        pace.sender().sent(1_000, true);
        sender.sent(0, true);
        assertThat(sender.pauseMillis()).isZero();
    }

    @Test
    void pausesOnlyWhileEventsOverlap() {
        sender.sent(1_000, false);
        assertThat(sender.pauseMillis()).isZero();
        sender.overlapped();
        assertThat(sender.pauseMillis()).isEqualTo(20);
        sender.sent(1_000, false);
        assertThat(sender.pauseMillis()).isZero();
    }
}
