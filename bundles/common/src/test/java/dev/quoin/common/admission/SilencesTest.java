package dev.quoin.common.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SilencesTest {
    @Test
    void aSilenceEndsWithAnAnswerOrWhenNobodyAsks() {
        Silences silences = new Silences(Duration.ofNanos(10));
        assertThat(silences.silent(1, 100)).isZero();
        assertThat(silences.silent(1, 110)).hasNanos(10);
        assertThat(silences.silent(1, 121)).isZero();
        silences.answered(1);
        assertThat(silences.silent(1, 122)).isZero();
    }
}
