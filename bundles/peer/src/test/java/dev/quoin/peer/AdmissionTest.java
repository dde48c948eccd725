package dev.quoin.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class AdmissionTest {
    @Test
    void warnsOfTheFirstRefusalAndThenOfOneInTenSeconds() {
        Admission admission = new Admission(null);
        long start = System.nanoTime();
        assertThat(IntStream.range(0, 25)
                        .filter(second -> admission.isWarningDue(start + TimeUnit.SECONDS.toNanos(second))))
                .containsExactly(0, 10, 20);
    }
}
