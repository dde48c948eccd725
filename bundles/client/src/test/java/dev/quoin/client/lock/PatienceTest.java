package dev.quoin.client.lock;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class PatienceTest {
    private static final long SECOND = 1_000_000_000;

    @Test
    void aBriefRequestWaitsAtMostASecondForAnAnswerAndNotAtAllForAHolderAfterItsLimit() {
        Patience patience = Patience.forHolder(1);
        assertThat(patience.remainingNanos()).isLessThanOrEqualTo(SECOND);
        patience.foundAnother();
        assertThat(patience.remainingNanos()).isNotPositive();
    }

    @Test
    void aStrictLimitIsNotExtendedByAnAnswer() {
        Patience patience = Patience.atMost(1);
        patience.answered();
        assertThat(patience.remainingNanos()).isNotPositive();
    }

    @Test
    void aWaitOfASecondIsNotBrief() {
        assertThat(Patience.forHolder(SECOND - 1).isBrief()).isTrue();
        assertThat(Patience.forHolder(SECOND).isBrief()).isFalse();
    }
}
