package dev.quoin.backend.migration;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RateLimiterTest {
    private long nanos;
    private final RateLimiter limiter = new RateLimiter(() -> nanos, slept -> nanos += slept);

    @ParameterizedTest
    @ValueSource(ints = {100, 10_000, 5_000_000})
    void holdsTheRateForAnyPieceSizeAndSavesNoCreditWhileIdle(int piece) {
        limiter.rate(1_000_000);
        nanos = 3_600_000_000_000L;
        long begun = nanos;
        for (int bytes = 0; bytes < 10_000_000; bytes += piece) {
            limiter.acquire(piece, () -> false);
        }
        assertThat((nanos - begun) / 1_000_000).isBetween(9_970L, 10_000L);
    }

    @Test
    void aRateThatIsNotSetHoldsTheDefaultAndDiffersFromTheSameRateGiven() {
        limiter.rate(RateLimiter.NOT_SET);
        limiter.acquire(640 << 20, () -> false);
        assertThat(nanos / 1_000_000).isBetween(9_970L, 10_000L);
        assertThat(limiter.isSet()).isFalse();
        limiter.rate(64 << 20);
        assertThat(limiter.isSet()).isTrue();
    }

    @Test
    void zeroMeansNoLimit() {
        limiter.rate(0);
        limiter.acquire(1L << 40, () -> false);
        assertThat(nanos).isZero();
    }

    @Test
    void aWaitEndsOnCancellationOrWhenTheLimitIsLifted() {
        limiter.rate(1);
        limiter.acquire(1 << 20, () -> nanos > 0);
        limiter.acquire(1 << 20, () -> {
            limiter.rate(0);
            return false;
        });
        assertThat(nanos).isLessThan(1_000_000_000L);
    }
}
