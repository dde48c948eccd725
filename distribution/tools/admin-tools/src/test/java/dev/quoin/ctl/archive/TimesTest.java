package dev.quoin.ctl.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimesTest {

    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
    private static final LocalDate TODAY = LocalDate.of(2026, 3, 1);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "9:02",
                "09:02:00",
                "2026-03-01 09:02",
                " 2026-03-01T09:02:00.000 ",
                "2026-03-01T08:02:00Z",
                "2026-03-01 09:02:00 +0100",
                "2026-03-01T03:02-05:00"
            })
    void readsTimesAsPeopleAndProgramsWriteThem(String text) {
        assertThat(Times.parse(text, TODAY, BERLIN)).isEqualTo(Instant.parse("2026-03-01T08:02:00Z"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "yesterday", "2026-03-01", "25:00", "1402", "2026-10-25 02:30", "2026-03-29 02:30"})
    void refusesWhatNamesNoSingleMoment(String text) {
        assertThatThrownBy(() -> Times.parse(text, TODAY, BERLIN))
                .isInstanceOf(picocli.CommandLine.TypeConversionException.class);
    }
}
