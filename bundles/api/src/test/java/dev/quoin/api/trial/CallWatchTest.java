package dev.quoin.api.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class CallWatchTest {
    private final CallCounter changed = new CallCounter(CallCounter.Kind.ENDPOINT, "changed");
    private final CallCounter other = new CallCounter(CallCounter.Kind.ENDPOINT, "other");

    private CallWatch watch() {
        return new CallWatch(() -> List.of(changed, other), List.of("changed"));
    }

    @Test
    void onlyANewFailureOfAWatchedBundleFailsTheTrial() {
        changed.failed("earlier");
        CallWatch watch = watch();
        other.failed("unrelated");
        assertThat(watch.failure()).isEmpty();

        changed.failed("now");
        assertThat(watch.failure()).endsWith("now");
    }

    @Test
    void anExceptionOfTheJdkIsLocatedInItsCaller() {
        changed.failed(catchThrowable(() -> Integer.parseInt("a secret")));
        assertThat(changed.lastCause())
                .contains("NumberFormatException at", "CallWatchTest.java")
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
