package dev.quoin.ctl.archive;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a time as Unix milliseconds. Without an offset it is local, and without a date it is today's. */
final class Times implements ITypeConverter<Long> {

    static final String FORMS = "14:01 or 14:01:59 today, '2026-03-01 14:01:59' in local time, or RFC 3339";

    @Override
    public Long convert(String text) {
        return parse(text, LocalDate.now(ZoneId.systemDefault()), ZoneId.systemDefault())
                .toEpochMilli();
    }

    static Instant parse(String text, LocalDate today, ZoneId zone) {
        String time = text.strip()
                .replaceFirst("^(\\d{4}-\\d\\d-\\d\\d) +", "$1T")
                .replace(" ", "")
                .replaceFirst("(?<=^|T)(\\d:)", "0$1");
        try {
            if (time.matches("(?i).*:.*(Z|[+-]\\d\\d(:?\\d\\d)?)")) {
                return OffsetDateTime.parse(time.replaceFirst("([+-]\\d\\d)(\\d\\d)$", "$1:$2"))
                        .toInstant();
            }
            LocalDateTime local = time.contains("-") ? LocalDateTime.parse(time) : today.atTime(LocalTime.parse(time));
            if (zone.getRules().getValidOffsets(local).size() != 1) {
                throw new TypeConversionException(
                        "the clocks changed around " + text + "; add the offset, such as +02:00");
            }
            return local.atZone(zone).toInstant();
        } catch (DateTimeParseException e) {
            throw new TypeConversionException("'" + text + "' is not a time; use " + FORMS);
        }
    }
}
