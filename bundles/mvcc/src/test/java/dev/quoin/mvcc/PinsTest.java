package dev.quoin.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.env.fixture.ManualClock;
import org.junit.jupiter.api.Test;

class PinsTest {
    private final ManualClock clock = new ManualClock();
    private int wakes;
    private final Revisions revisions = new Revisions();
    private final Pins pins = new Pins(revisions, clock);

    @Test
    void holdsACompactionBackUntilTheReadersBelowItHaveGone() throws Exception {
        pins.pin(4);
        pins.pin(5);
        revisions.compacted = 5;
        assertThatThrownBy(() -> pins.pin(4)).isInstanceOf(CompactedException.class);
        assertThat(pins.admits(5, () -> wakes++)).isFalse();
        pins.release(4);
        assertThat(wakes).isEqualTo(1);
        assertThat(pins.admits(5, () -> wakes++)).isTrue();
        pins.verify(5);
    }

    @Test
    void letsACompactionOvertakeAReaderThatTakesTooLong() throws Exception {
        pins.pin(4);
        revisions.compacted = 5;
        assertThat(pins.admits(5, () -> wakes++)).isFalse();
        clock.advance(Pins.WAIT_NANOS_MAX);
        pins.verify(4);
        assertThat(pins.admits(5, () -> wakes++)).isTrue();
        assertThatThrownBy(() -> pins.verify(4)).isInstanceOf(CompactedException.class);
    }
}
