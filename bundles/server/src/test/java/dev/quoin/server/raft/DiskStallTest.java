package dev.quoin.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.env.fixture.ManualClock;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class DiskStallTest {

    private final ManualClock clock = new ManualClock();
    private final DiskStall stall = new DiskStall(clock, 800);

    @Test
    void aWriteThatTakesTooLongIsAStallOnce() throws IOException {
        stall.watched(() -> {
            clock.pass(Duration.ofMillis(799));
            assertThat(stall.begins()).isFalse();
            clock.pass(Duration.ofMillis(2));
            assertThat(stall.begins()).isTrue();
            assertThat(stall.begins()).isFalse();
        });
        assertThat(stall.stalled()).isTrue();
        assertThat(stall.stalls()).isEqualTo(1);
    }

    @Test
    void aSeriesOfSlowWritesIsOneStallThatEndsByItself() throws IOException {
        for (int i = 0; i < 3; i++) {
            stall.watched(() -> {
                clock.pass(Duration.ofSeconds(3));
                assertThat(stall.begins()).isTrue();
            });
            assertThat(stall.begins()).isFalse();
            assertThat(stall.stalled()).isTrue();
        }
        clock.pass(Duration.ofSeconds(5));
        assertThat(stall.begins()).isFalse();
        assertThat(stall.stalled()).isFalse();
        assertThat(stall.stalls()).isOne();
    }

    @Test
    void quickWritesAreNoStall() throws IOException {
        for (int i = 0; i < 100; i++) {
            stall.watched(() -> clock.pass(Duration.ofMillis(100)));
            assertThat(stall.begins()).isFalse();
        }
        assertThat(stall.stalls()).isZero();
    }
}
