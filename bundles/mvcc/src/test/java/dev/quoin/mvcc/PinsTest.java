package dev.quoin.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.env.Clock;
import dev.quoin.api.mvcc.CompactedException;
import org.junit.jupiter.api.Test;

class PinsTest {
    private long now;
    private int wakes;
    private final Revisions revisions = new Revisions();
    private final Pins pins = new Pins(revisions, new Clock() {
        @Override
        public long nanos() {
            return now;
        }

        @Override
        public long wallMillis() {
            return 0;
        }
    });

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
        now += Pins.WAIT_NANOS_MAX;
        pins.verify(4);
        assertThat(pins.admits(5, () -> wakes++)).isTrue();
        assertThatThrownBy(() -> pins.verify(4)).isInstanceOf(CompactedException.class);
    }
}
