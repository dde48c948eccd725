package dev.quoin.itests.operations.torture;

import dev.quoin.itests.operations.Extent;
import dev.quoin.itests.support.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;

/**
 * One cluster's run. It ends when both the time is over and the least number of faults is reached.
 *
 * @param jwt whether tokens are JWTs, which outlive a restart, or simple tokens
 */
record Plan(long seed, Duration duration, boolean jwt) {
    static final boolean FULL = Extent.of(0, 1) == 1;

    /** A longer test has more runs, which bounds the histories in memory. */
    private static final long RUN_SECONDS_MAX = 900;

    /** Half of the seeds are fixed and half come from the commit. A single run has the fixed opening and the commit's seed. */
    static List<Plan> all() {
        long seconds = Long.getLong("torture.seconds", Extent.of(0, 1800));
        Long given = Long.getLong("seed");
        if (given != null) {
            return List.of(of(given, Math.min(seconds, RUN_SECONDS_MAX)));
        }
        long runs = Math.max(1, (seconds + RUN_SECONDS_MAX - 1) / RUN_SECONDS_MAX);
        long commit = Seeds.commit().hashCode();
        return LongStream.range(0, runs)
                .map(i -> i < runs / 2 ? i : commit * 10_000 + (runs == 1 ? commit % 2 : i))
                .mapToObj(seed -> of(seed, seconds / runs))
                .toList();
    }

    private static Plan of(long seed, long seconds) {
        return new Plan(seed, Duration.ofSeconds(seconds), seed % 2 != 0);
    }

    int faultsMin(Schedule schedule) {
        return Integer.getInteger("torture.faults", FULL ? schedule.firstRoundEnd() : Schedule.SHORT_RUN_FAULTS);
    }
}
