package dev.quoin.gocompat.flags;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GoDurationTest {
    @ParameterizedTest
    @CsvSource({
        "0, 0s",
        "12, 12ns",
        "880144, 880.144µs",
        "900000000, 900ms",
        "1000000000, 1s",
        "1500000000, 1.5s",
        "3723500000000, 1h2m3.5s",
        "-7000000000, -7s",
        "60000000000, 1m0s",
        "7200000000000, 2h0m0s"
    })
    void printsAndReadsAsGoDoes(long nanos, String text) throws FlagValueException {
        assertThat(GoDuration.text(Duration.ofNanos(nanos))).isEqualTo(text);
        assertThat(GoDuration.parse(text)).isEqualTo(Duration.ofNanos(nanos));
    }

    @Seeded
    void aDurationIsReadAsItWasPrintedAndADamagedOneIsReadOrRefused(long seed) throws FlagValueException {
        Random random = new Random(seed);
        for (int round = 0; round < 200; round++) {
            Duration duration = Duration.ofNanos(random.nextLong() >> random.nextInt(64));
            String text = GoDuration.text(duration);
            assertThat(GoDuration.parse(text)).isEqualTo(duration);
            Fuzz.accepts(
                    Fuzz.mutate(random, text.getBytes(UTF_8)),
                    FlagValueException.class,
                    input -> GoDuration.millis(new String(input, UTF_8)));
        }
    }
}
