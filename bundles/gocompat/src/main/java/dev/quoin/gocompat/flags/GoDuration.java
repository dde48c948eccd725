package dev.quoin.gocompat.flags;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations as Go reads and prints them: {@code 1h30m}, {@code 1.5s}, {@code -300ms}, {@code 0}. */
public final class GoDuration {
    private static final Pattern PART = Pattern.compile("(\\d+\\.?\\d*|\\.\\d+)([^\\d.]*)");
    private static final long NANOS_PER_MILLI = 1_000_000;

    private GoDuration() {}

    /** Milliseconds, rounded away from zero, so that no duration becomes none. */
    public static long millis(String text) throws FlagValueException {
        return millisOfNanos(nanos(text));
    }

    public static long millisOfNanos(BigDecimal nanos) {
        return nanos.divide(BigDecimal.valueOf(NANOS_PER_MILLI), 0, RoundingMode.UP)
                .longValueExact();
    }

    /** Nanoseconds; the exception's message is that of Go's {@code time.ParseDuration}. */
    public static BigDecimal nanos(String text) throws FlagValueException {
        boolean negative = text.startsWith("-");
        String rest = negative || text.startsWith("+") ? text.substring(1) : text;
        if (rest.equals("0")) {
            return BigDecimal.ZERO;
        }
        BigDecimal nanos = BigDecimal.ZERO;
        Matcher part = PART.matcher(rest);
        int end = 0;
        while (end < rest.length() && part.find(end) && part.start() == end) {
            nanos = nanos.add(new BigDecimal(part.group(1)).multiply(unit(part.group(2), text)));
            end = part.end();
        }
        if (rest.isEmpty() || end < rest.length() || nanos.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
            throw new FlagValueException("time: invalid duration " + Quoted.text(text));
        }
        return negative ? nanos.negate() : nanos;
    }

    /** As {@link #nanos}, without fractions of a nanosecond. */
    public static Duration parse(String text) throws FlagValueException {
        return Duration.ofNanos(nanos(text).longValue());
    }

    /** Such as {@code 1h2m3.5s}, {@code 880.144µs} or {@code 0s}. */
    public static String text(Duration duration) {
        if (duration.isNegative()) {
            return "-" + text(duration.negated());
        }
        int nanos = duration.toNanosPart();
        if (duration.toSeconds() == 0 && nanos > 0) {
            if (nanos < 1_000) {
                return nanos + "ns";
            }
            return nanos < NANOS_PER_MILLI ? decimal(nanos, 3) + "µs" : decimal(nanos, 6) + "ms";
        }
        return (duration.toHours() > 0 ? duration.toHours() + "h" : "")
                + (duration.toMinutes() > 0 ? duration.toMinutesPart() + "m" : "")
                + decimal(duration.toSecondsPart() * 1_000L * NANOS_PER_MILLI + nanos, 9) + "s";
    }

    private static String decimal(long unscaled, int scale) {
        return BigDecimal.valueOf(unscaled, scale).stripTrailingZeros().toPlainString();
    }

    private static BigDecimal unit(String unit, String text) throws FlagValueException {
        return BigDecimal.valueOf(
                switch (unit) {
                    case "ns" -> 1L;
                    case "us", "µs", "μs" -> 1_000L;
                    case "ms" -> NANOS_PER_MILLI;
                    case "s" -> 1_000 * NANOS_PER_MILLI;
                    case "m" -> 60_000 * NANOS_PER_MILLI;
                    case "h" -> 3_600_000 * NANOS_PER_MILLI;
                    case "" -> throw new FlagValueException("time: missing unit in duration " + Quoted.text(text));
                    default ->
                        throw new FlagValueException(
                                "time: unknown unit " + Quoted.text(unit) + " in duration " + Quoted.text(text));
                });
    }
}
