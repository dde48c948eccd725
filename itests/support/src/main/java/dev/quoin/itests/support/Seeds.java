package dev.quoin.itests.support;

import java.io.IOException;
import java.util.stream.LongStream;

/** The seeds of a test's runs: half of them fixed, half of this commit, so that each commit tries something new. */
public final class Seeds {

    private Seeds() {}

    /** Whether {@code -Dfull} asks for the larger counts. */
    public static boolean full() {
        return !"no".equals(System.getProperty("full", "no"));
    }

    /** What {@code -Dseed} says, or nothing. */
    public static String given() {
        return System.getProperty("seed", "");
    }

    /** {@code count} seeds, or what {@code -Dseed=7} or {@code -Dseed=1000..1999} gives. */
    public static LongStream of(int count) {
        String given = given();
        int dots = given.indexOf("..");
        if (dots > 0) {
            return LongStream.rangeClosed(
                    Long.parseLong(given, 0, dots, 10), Long.parseLong(given.substring(dots + 2)));
        }
        if (!given.isEmpty()) {
            return LongStream.of(Long.parseLong(given));
        }
        long base = Math.abs((long) commit().hashCode()) * 100_000L;
        int half = (count + 1) / 2;
        return LongStream.concat(LongStream.range(0, half), LongStream.range(base + half, base + count));
    }

    /** What {@code -Dcommit} says, else what git says, else nothing. */
    public static String commit() {
        String given = System.getProperty("commit", "");
        if (!given.isEmpty()) {
            return given;
        }
        try {
            return Program.output("git", "rev-parse", "HEAD").strip();
        } catch (IOException e) {
            return "";
        }
    }
}
