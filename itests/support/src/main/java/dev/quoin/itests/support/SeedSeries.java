package dev.quoin.itests.support;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.IntPredicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The seeds of {@link Seeds#timed}. The regression seeds come first. With {@code -Dfull}, consecutive new ones follow until the
 * time is over. Run each seed before asking for the next: do not collect them, or feed them to concurrent parameterized tests.
 *
 * @param count the number of seeds of the default run, and the least number of new ones
 * @param regressions the seeds that once found a fault
 * @param fixed whether the default run has no seeds from the commit
 */
public record SeedSeries(int count, Duration time, List<Long> regressions, boolean fixed) implements Iterable<Long> {

    /** These seeds come first, in every tier. */
    public SeedSeries after(long... regressions) {
        return new SeedSeries(count, time, LongStream.of(regressions).boxed().toList(), fixed);
    }

    /** One of {@code series} series that share the time of one test. */
    public SeedSeries oneOf(int series) {
        return new SeedSeries(count, time.dividedBy(series), regressions, fixed);
    }

    /** For comparisons with a program that has quirks of its own, which should not fail an unrelated commit. */
    public SeedSeries fixedByDefault() {
        return new SeedSeries(count, time, regressions, true);
    }

    @Override
    public Iterator<Long> iterator() {
        if (!Seeds.given().isEmpty()) {
            return Seeds.parse(Seeds.given()).iterator();
        }
        if (Seeds.full()) {
            return new Timed(regressions.iterator(), Seeds.rounds(count, time));
        }
        LongStream counted = fixed ? LongStream.range(0, count) : Seeds.of(count);
        return Stream.concat(regressions.stream(), counted.boxed()).distinct().iterator();
    }

    static final class Timed implements Iterator<Long> {
        private final Iterator<Long> regressions;
        private final IntPredicate due;
        private final long first = Seeds.firstNew();
        private int taken;
        private boolean promised;
        private boolean ended;

        Timed(Iterator<Long> regressions, IntPredicate due) {
            this.regressions = regressions;
            this.due = due;
        }

        @Override
        public boolean hasNext() {
            if (!promised && !ended) {
                promised = regressions.hasNext() || due.test(taken);
                ended = !promised;
                if (ended) {
                    System.out.printf("%d new seeds: -Dseed=%d..%d%n", taken, first, first + taken - 1);
                }
            }
            return promised;
        }

        @Override
        public Long next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            promised = false;
            return regressions.hasNext() ? regressions.next() : Long.valueOf(first + taken++);
        }
    }
}
