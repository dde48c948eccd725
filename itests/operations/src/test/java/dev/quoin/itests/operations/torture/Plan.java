package dev.quoin.itests.operations.torture;

import dev.quoin.itests.support.Seeds;
import java.time.Duration;
import java.util.List;

/**
 * One cluster's run. It ends when both the time is over and the least number of faults is reached.
 *
 * @param jwt whether tokens are JWTs, which outlive a restart, or simple tokens
 */
record Plan(long seed, Duration duration, boolean jwt) {
    static final boolean FULL = Seeds.full();

    /** A longer test has more runs, which bounds the histories in memory. */
    private static final long RUN_SECONDS_MAX = 900;

    /** Runs of equal length that fill the test's time. With {@code -Dseed} there is one run. */
    static List<Plan> all() {
        long seconds = Seeds.time().toSeconds();
        int runs = Math.toIntExact((seconds + RUN_SECONDS_MAX - 1) / RUN_SECONDS_MAX);
        if (runs <= 1) {
            return List.of(of(Seeds.one(), seconds));
        }
        return Seeds.of(runs).mapToObj(seed -> of(seed, seconds / runs)).toList();
    }

    private static Plan of(long seed, long seconds) {
        return new Plan(seed, Duration.ofSeconds(seconds), seed % 2 != 0);
    }

    int faultsMin() {
        return Integer.getInteger("torture.faults", Schedule.OPENING.size());
    }
}
