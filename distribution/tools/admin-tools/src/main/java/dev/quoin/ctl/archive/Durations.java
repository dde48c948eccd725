package dev.quoin.ctl.archive;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.GoDuration;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Go's durations, and days. */
final class Durations implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        try {
            Duration duration = text.matches("\\d{1,5}d")
                    ? Duration.ofDays(Long.parseLong(text.replace("d", "")))
                    : GoDuration.parse(text);
            if (duration.toSeconds() < 1) {
                throw new TypeConversionException("the duration must be at least 1s");
            }
            return duration;
        } catch (FlagValueException e) {
            throw new TypeConversionException("'" + text + "' is not a duration such as 90m, 12h or 7d");
        }
    }
}
