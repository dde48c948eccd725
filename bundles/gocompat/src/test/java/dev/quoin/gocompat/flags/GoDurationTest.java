package dev.quoin.gocompat.flags;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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

    @ParameterizedTest
    @CsvSource({
        ".5s, 500000000",
        "5.s, 5000000000",
        "1.9ns, 1",
        "0.3333333333333333333h, 1199999999999",
        "0.100000000000000000000h, 360000000000",
        "00000000000000000000001ms, 1000000",
        "9223372036854775.807us, 9223372036854775807"
    })
    void dropsWhatIsLessThanANanosecond(String text, long nanos) throws FlagValueException {
        assertThat(GoDuration.parse(text)).isEqualTo(Duration.ofNanos(nanos));
    }

    @ParameterizedTest
    @CsvSource({"9223372036854775808ns", "9223372036854775.808us", "3000000h", "2000000h2000000h"})
    void refusesADurationThatOverflows(String text) {
        assertThatThrownBy(() -> GoDuration.parse(text)).hasMessage("time: invalid duration \"%s\"", text);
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
