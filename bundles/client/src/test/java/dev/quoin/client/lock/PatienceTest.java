package dev.quoin.client.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PatienceTest {
    private static final long SECOND = 1_000_000_000;

    @Test
    void aBriefRequestWaitsAtMostASecondForAnAnswerAndNotAtAllForAHolderAfterItsLimit() {
        Patience patience = Patience.forHolder(1, 0);
        assertThat(patience.remainingNanos()).isLessThanOrEqualTo(SECOND);
        patience.foundAnother();
        assertThat(patience.remainingNanos()).isNotPositive();
    }

    @Test
    void eachAnsweredStepGivesABriefRequestAnotherSecond() {
        Patience patience = Patience.forHolder(1, 0);
        List<Claim> claims = new ArrayList<>();
        var unused = ClaimFuture.start(
                claim -> {
                    claims.add(claim);
                    return () -> {};
                },
                Runnable::run,
                hold -> hold,
                patience);
        Claim claim = claims.get(0);
        long almostASecond = SECOND * 9 / 10;
        for (Runnable answer : List.<Runnable>of(claim::foundFree, () -> claim.leased(null))) {
            Await.until("a tenth of the time", () -> patience.remainingNanos() < almostASecond);
            Await.until("a new second", () -> {
                answer.run();
                return patience.remainingNanos() > almostASecond;
            });
        }
    }

    @Test
    void aStrictLimitIsNotExtendedByAnAnswer() {
        Patience patience = Patience.atMost(1);
        patience.answered();
        assertThat(patience.remainingNanos()).isNotPositive();
    }

    @Test
    void aWaitOfASecondIsNotBrief() {
        assertThat(Patience.forHolder(SECOND - 1, 0).isBrief()).isTrue();
        assertThat(Patience.forHolder(SECOND, 0).isBrief()).isFalse();
    }

    @Test
    void anAttemptThatHasNotSeenAHolderIsUnanswered() {
        Patience patience = Patience.atMost(0);
        assertThat(patience.unanswered()).isPresent();
        patience.foundAnother();
        assertThat(patience.unanswered()).isEmpty();
        assertThat(Patience.atMost(1).unanswered()).isEmpty();
    }
}
