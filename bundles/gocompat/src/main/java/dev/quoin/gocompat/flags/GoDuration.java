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

    /** As {@link #parse}, in nanoseconds. */
    public static BigDecimal nanos(String text) throws FlagValueException {
        return BigDecimal.valueOf(parse(text).toNanos());
    }

    /**
     * The exception's message is that of Go's {@code time.ParseDuration}. It needs no {@link BigDecimal}, whose initialization is slow
     * enough to show in the time of a command.
     */
    public static Duration parse(String text) throws FlagValueException {
        boolean negative = text.startsWith("-");
        String rest = negative || text.startsWith("+") ? text.substring(1) : text;
        if (rest.equals("0")) {
            return Duration.ZERO;
        }
        long nanos = 0;
        Matcher part = PART.matcher(rest);
        int end = 0;
        try {
            while (end < rest.length() && part.find(end) && part.start() == end) {
                nanos = Math.addExact(nanos, times(part.group(1), unit(part.group(2), text)));
                end = part.end();
            }
        } catch (ArithmeticException | NumberFormatException tooLarge) {
            throw invalid(text);
        }
        if (rest.isEmpty() || end < rest.length()) {
            throw invalid(text);
        }
        return Duration.ofNanos(negative ? -nanos : nanos);
    }

    /** Multiplies a decimal number by a unit, and drops the fraction of the result. */
    private static long times(String number, long unit) {
        int point = number.contains(".") ? number.indexOf('.') : number.length();
        long fraction = 0;
        for (int i = number.length() - 1; i > point; i--) {
            fraction = (fraction + (number.charAt(i) - '0') * unit) / 10;
        }
        long whole = point == 0 ? 0 : Long.parseLong(number, 0, point, 10);
        return Math.addExact(Math.multiplyExact(whole, unit), fraction);
    }

    private static FlagValueException invalid(String text) {
        return new FlagValueException("time: invalid duration " + Quoted.text(text));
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

    private static long unit(String unit, String text) throws FlagValueException {
        return switch (unit) {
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
        };
    }
}
