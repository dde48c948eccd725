package dev.quoin.ctl.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimesTest {

    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");
    private static final ZonedDateTime NOW =
            Instant.parse("2026-03-01T09:32:00Z").atZone(BERLIN);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "9:02",
                "09:02:00",
                "2026-03-01 09:02",
                " 2026-03-01T09:02:00.000 ",
                "2026-03-01T08:02:00Z",
                "2026-03-01 09:02:00 +0100",
                "2026-03-01T03:02-05:00",
                "2026-03-01 08:02:00 UTC",
                "08:02Z",
                "today 9:02",
                "yesterday 23:02 -09",
                "90 minutes ago",
                "1 hour 30 min ago",
                "-90m",
                "-1h30m"
            })
    void readsTimesAsPeopleAndProgramsWriteThem(String text) {
        assertThat(Times.parse(text, NOW)).isEqualTo(Instant.parse("2026-03-01T08:02:00Z"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "-10",
                "-10ms",
                "2 months ago",
                "10m",
                "9:02 +25",
                "9:02 CET",
                "yesterday",
                "2026-03-01",
                "25:00",
                "1402",
                "2026-10-25 02:30",
                "2026-03-29 02:30"
            })
    void refusesWhatNamesNoSingleMoment(String text) {
        assertThatThrownBy(() -> Times.parse(text, NOW))
                .isInstanceOf(picocli.CommandLine.TypeConversionException.class);
    }
}
