package dev.quoin.ctl.archive;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a time as Unix milliseconds. Without an offset it is local, and without a date it is today's. */
final class Times implements ITypeConverter<Long> {

    static final String FORMS =
            "14:01 today, 'yesterday 14:01:59', '2026-03-01 14:01:59' (local, or with UTC or an offset), '10 minutes ago' or -10m";

    private static final Pattern AGO = Pattern.compile("-(\\d.*)|(\\d.*?) *ago");
    private static final Pattern CLOCK = Pattern.compile(
            "(?:(\\d{4}-\\d\\d-\\d\\d|today|yesterday)(?:t| +))?(\\d\\d?:[\\d:.]+) *(z|utc|gmt|[+-]\\d\\d(?::?\\d\\d)?)?");
    private static final Pattern AMOUNT =
            Pattern.compile("(\\d{1,6}) *(d|days?|h|hours?|m|mins?|minutes?|s|secs?|seconds?)(?![a-z]) *");

    @Override
    public Long convert(String text) {
        return parse(text, Instant.now().atZone(ZoneId.systemDefault())).toEpochMilli();
    }

    static Instant parse(String text, ZonedDateTime now) {
        String words = text.strip().toLowerCase(Locale.ROOT);
        Matcher ago = AGO.matcher(words);
        if (ago.matches()) {
            return now.toInstant().minus(duration(text, ago.group(ago.group(1) == null ? 2 : 1)));
        }
        Matcher clock = CLOCK.matcher(words);
        if (!clock.matches()) {
            throw notATime(text);
        }
        try {
            String offset = clock.group(3);
            ZoneId zone =
                    offset == null ? now.getZone() : offset.matches("[a-z]+") ? ZoneOffset.UTC : ZoneOffset.of(offset);
            LocalDate today = now.withZoneSameInstant(zone).toLocalDate();
            String day = Objects.requireNonNullElse(clock.group(1), "today");
            LocalDate date =
                    switch (day) {
                        case "today" -> today;
                        case "yesterday" -> today.minusDays(1);
                        default -> LocalDate.parse(day);
                    };
            LocalDateTime local = date.atTime(LocalTime.parse(clock.group(2).replaceFirst("^\\d:", "0$0")));
            if (zone.getRules().getValidOffsets(local).size() != 1) {
                throw new TypeConversionException(
                        "the clocks changed around " + text + "; add the offset, such as +02:00");
            }
            return local.atZone(zone).toInstant();
        } catch (DateTimeException e) {
            throw notATime(text);
        }
    }

    /** Amounts such as {@code 1h30m} or {@code 1 hour 30 minutes}. */
    private static Duration duration(String text, String amounts) {
        Duration sum = Duration.ZERO;
        Matcher amount = AMOUNT.matcher(amounts);
        for (int at = 0; at < amounts.length(); at = amount.end()) {
            if (!amount.region(at, amounts.length()).lookingAt()) {
                throw notATime(text);
            }
            ChronoUnit unit =
                    switch (amount.group(2).charAt(0)) {
                        case 'd' -> ChronoUnit.DAYS;
                        case 'h' -> ChronoUnit.HOURS;
                        case 'm' -> ChronoUnit.MINUTES;
                        default -> ChronoUnit.SECONDS;
                    };
            sum = sum.plus(Long.parseLong(amount.group(1)), unit);
        }
        return sum;
    }

    private static TypeConversionException notATime(String text) {
        return new TypeConversionException("'" + text + "' is not a time; use " + FORMS);
    }
}
