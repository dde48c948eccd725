package dev.quoin.itests.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SeedsTest {

    @Test
    void regressionSeedsComeFirstAndThenConsecutiveNewOnes() {
        List<Long> seeds = new ArrayList<>();
        new SeedSeries.Timed(List.of(-7L, -9L).iterator(), round -> round < 3).forEachRemaining(seeds::add);

        long first = seeds.get(2);
        assertThat(seeds).containsExactly(-7L, -9L, first, first + 1, first + 2);
        assertThat(new SeedSeries.Timed(List.<Long>of().iterator(), round -> true).next())
                .isNotEqualTo(first);
    }

    @Test
    void theDefaultRunHasTheRegressionSeedsToo() {
        assertThat(new SeedSeries(2, Duration.ZERO, List.of(-7L), true))
                .startsWith(-7L)
                .hasSize(3);
    }

    @Test
    void aSeedThatWasAnnouncedComesAlthoughTheTimeEndsMeanwhile() {
        boolean[] timeLeft = {true};
        Iterator<Long> seeds = new SeedSeries.Timed(List.<Long>of().iterator(), round -> timeLeft[0]);

        assertThat(seeds.hasNext()).isTrue();
        timeLeft[0] = false;
        assertThat(seeds.next()).isNotNegative();
        assertThat(seeds.hasNext()).isFalse();
    }

    @Test
    void roundsLastForTheirCountOrTheirTimeWhicheverIsLonger() {
        assertThat(Seeds.rounds(2, Duration.ZERO)).accepts(0, 1).rejects(2);
        assertThat(Seeds.rounds(2, Duration.ofDays(1))).accepts(2, 1_000_000);
    }

    @Test
    void aGivenRangeIncludesBothEnds() {
        assertThat(Seeds.parse("-1..1")).containsExactly(-1L, 0L, 1L);
        assertThat(Seeds.parse("7")).containsExactly(7L);
    }
}
