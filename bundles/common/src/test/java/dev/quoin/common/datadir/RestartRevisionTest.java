package dev.quoin.common.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestartRevisionTest {
    private static final long NOW = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();

    @Test
    void aLaterRestartFromAnyCopyIsAboveWhatAnEarlierOneHasGivenOut() {
        long first = RestartRevision.alone(7, NOW);
        long seenAfterAMinute = first + 60 * 19_999;
        assertThat(first).isEqualTo(630_720_000_000L);
        assertThat(RestartRevision.alone(7, NOW + 60_000)).isGreaterThan(seenAfterAMinute);
        assertThat(RestartRevision.alone(first + 5, NOW + 60_000)).isGreaterThan(seenAfterAMinute);
    }

    @Test
    void dataThatIsAheadOfTheClockIsRaisedByTheStep() {
        long ahead = RestartRevision.alone(7, NOW);
        assertThat(RestartRevision.alone(ahead, NOW)).isEqualTo(ahead + RestartRevision.STEP);
    }

    @Test
    void membersThatAreRestoredSeparatelyAreSoonPassedByTheClock() {
        assertThat(RestartRevision.separately(7)).isEqualTo(1_000_000_007);
        long restoredAgain = RestartRevision.separately(RestartRevision.alone(7, NOW) + 5);
        assertThat(restoredAgain).isEqualTo(RestartRevision.alone(7, NOW) + 1_000_005);
        assertThat(RestartRevision.isJustAheadOfClock(restoredAgain, NOW + 1_000))
                .isTrue();
        assertThat(RestartRevision.isJustAheadOfClock(restoredAgain, NOW + 51_000))
                .isFalse();
        assertThat(RestartRevision.isJustAheadOfClock(restoredAgain, NOW - 60_000))
                .as("a clock that is wrong")
                .isFalse();
        assertThat(RestartRevision.alone(restoredAgain, NOW + 51_000))
                .isEqualTo(RestartRevision.alone(7, NOW + 51_000));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1970-01-01T00:00:00Z", "2026-01-01T00:00:01Z", "2099-01-01T00:00:00Z"})
    void aClockThatCannotBeRightIsNotUsed(String time) {
        assertThat(RestartRevision.alone(7, Instant.parse(time).toEpochMilli())).isEqualTo(1_000_000_007);
    }
}
