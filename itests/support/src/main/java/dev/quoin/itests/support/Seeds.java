package dev.quoin.itests.support;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntPredicate;
import java.util.stream.LongStream;

/**
 * The seeds and the number of rounds of a test. The default run has a fixed count, and half of its seeds follow from the
 * commit. With {@code -Dfull} a test has a time instead, and its seeds are new in each run.
 */
public final class Seeds {
    private static final long NEW_SEED_MAX = 1L << 46;
    private static final long DEFAULT_SECONDS = 10;

    private Seeds() {}

    /** Whether {@code -Dfull} asks for the long run. */
    public static boolean full() {
        return !"no".equals(System.getProperty("full", "no"));
    }

    /** What {@code -Dseed} says, or nothing. */
    public static String given() {
        return System.getProperty("seed", "");
    }

    /** The time of one seeded test: {@code -Dseeds.seconds}, which a shard may set. Zero without {@code -Dfull}. */
    public static Duration time() {
        return Duration.ofSeconds(full() ? Long.getLong("seeds.seconds", DEFAULT_SECONDS) : 0);
    }

    /** At least {@code count} seeds, and with {@code -Dfull} further ones for {@link #time()}. A plain build runs a fifth of them. */
    public static SeedSeries timed(int count) {
        return new SeedSeries(PlainBuild.isRunning() ? (count + 4) / 5 : count, time(), List.of(), false);
    }

    /** Whether a round, numbered from 0, is to run: the first {@code count} are, and others for {@link #time()} from now. */
    public static IntPredicate rounds(int count) {
        return rounds(count, time());
    }

    /** The same, with another time. */
    public static IntPredicate rounds(int count, Duration time) {
        long begun = System.nanoTime();
        return round -> round < count || System.nanoTime() - begun < time.toNanos();
    }

    /** Exactly {@code count} seeds, or what {@code -Dseed=7} or {@code -Dseed=1000..1999} gives. */
    public static LongStream of(int count) {
        if (!given().isEmpty()) {
            return parse(given());
        }
        if (full()) {
            long first = firstNew();
            return LongStream.range(first, first + count);
        }
        long base = Math.abs((long) commit().hashCode()) * 100_000L;
        int half = (count + 1) / 2;
        return LongStream.concat(LongStream.range(0, half), LongStream.range(base + half, base + count));
    }

    /** The seed of a test that has only one: the given one, a new one with {@code -Dfull}, or else the commit's. */
    public static long one() {
        return given().isEmpty() && !full()
                ? Math.abs((long) commit().hashCode())
                : of(1).min().orElseThrow();
    }

    static LongStream parse(String given) {
        int dots = given.indexOf("..");
        return dots > 0
                ? LongStream.rangeClosed(Long.parseLong(given, 0, dots, 10), Long.parseLong(given.substring(dots + 2)))
                : LongStream.of(Long.parseLong(given));
    }

    /** Printed before it is used, so that a test that hangs can be replayed too. */
    static long firstNew() {
        long first = ThreadLocalRandom.current().nextLong(NEW_SEED_MAX);
        System.out.println("new seeds begin at " + first);
        return first;
    }

    /** What {@code -Dcommit} says, else what git says, else nothing. */
    public static String commit() {
        String given = System.getProperty("commit", "");
        return given.isEmpty() ? Head.ID : given;
    }

    /** Asks git once, and only when needed. */
    private static final class Head {
        static final String ID = read();

        private static String read() {
            try {
                return Program.output("git", "rev-parse", "HEAD").strip();
            } catch (IOException e) {
                return "";
            }
        }
    }
}
