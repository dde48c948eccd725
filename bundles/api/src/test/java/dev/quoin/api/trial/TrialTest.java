package dev.quoin.api.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class TrialTest {
    private final CallCounter changed = new CallCounter(CallCounter.Kind.ENDPOINT, "changed");
    private final CallCounter other = new CallCounter(CallCounter.Kind.ENDPOINT, "other");

    private Trial watch() {
        return new Trial(() -> List.of(changed, other), List.of("changed"));
    }

    @Test
    void onlyANewFailureOfAWatchedBundleFailsTheTrial() {
        changed.failed("earlier");
        Trial watch = watch();
        other.failed("unrelated");
        assertThat(watch.failure()).isEmpty();

        changed.failed("now");
        assertThat(watch.failure()).endsWith("now");
    }

    @Test
    void aFailureEndsATrialOfAnyLength() {
        Trial trial = watch();
        changed.failed("now");
        assertThat(trial.runFor(Duration.ofDays(1), () -> true)).endsWith("now");
        assertThat(trial.runUntilQuiet()).endsWith("now");
    }

    @Test
    void aTrialEndsWhenItIsNoLongerWanted() {
        assertThat(watch().runFor(Duration.ofDays(1), () -> false)).isEmpty();
    }

    @Test
    void aLocalTrialEndsAlthoughRequestsKeepComing() {
        Trial trial = new Trial(
                () -> {
                    changed.count();
                    return List.of(changed);
                },
                List.of("changed"));
        assertThat(trial.runUntilQuiet()).isEmpty();
        assertThat(trial.requests()).isPositive();
    }

    @Test
    void anExceptionOfTheJdkIsLocatedInItsCaller() {
        changed.failed(catchThrowable(() -> Integer.parseInt("a secret")));
        assertThat(changed.lastCause())
                .contains("NumberFormatException at", "TrialTest.java")
                .doesNotContain("a secret");
    }

    @Test
    void anEndpointThatBlocksItsThreadForFiveSecondsFailsTheTrial() {
        changed.enterAt(System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(5_001));
        assertThat(watch().failure()).contains("restart the member");

        changed.leave();
        assertThat(watch().failure()).isEmpty();
    }
}
