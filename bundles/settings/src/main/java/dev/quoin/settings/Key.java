package dev.quoin.settings;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.GoDuration;
import dev.quoin.gocompat.flags.Spaces;
import dev.quoin.gocompat.net.EtcdUrls;
import dev.quoin.settings.flags.Kind;
import dev.quoin.settings.flags.ListSyntax;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A key of a configuration. It takes its flag's spellings, and those that configuration files have always taken.
 *
 * @param property the name under which components read it; another one than the key's own for the older name of a flag
 * @param millis whether it is a number of milliseconds, which may also be written as a duration
 */
record Key(String property, Kind kind, List<String> choices, boolean millis) {

    Key(String property, Kind kind) {
        this(property, kind, List.of(), kind == Kind.DURATION);
    }

    boolean isNumber() {
        return kind == Kind.UINT || kind == Kind.UINT32 || kind == Kind.INT || kind == Kind.DURATION;
    }

    /** Whether an empty value stands for the default. For text and lists it is a value. */
    boolean isUnsetWhenEmpty() {
        return isNumber() || kind == Kind.BOOL || kind == Kind.CHOICE;
    }

    /** A {@link String}, {@link Long}, {@link Boolean} or {@link List}. */
    Object parse(String text) throws FlagValueException {
        try {
            Optional<ListSyntax> list = ListSyntax.of(property, kind);
            String value = list.isPresent() ? String.join(",", list.get().split(text)) : Spaces.strip(text);
            return switch (kind) {
                // A space may be part of a name or a path, but not of a duration or a mode.
                case STRING, BOOLS -> list.isPresent() || property.startsWith("auto-compaction-") ? value : text;
                case BOOL -> value.matches("(?i)true|false") ? Boolean.valueOf(value) : kind.parse(value, choices);
                case UINT, UINT32, INT, DURATION -> number(value);
                // This configuration does not know the level, and 3.3 takes any origin.
                case ORIGINS -> EtcdUrls.anyOrigins(value);
                case URLS, STRINGS, NAMES, GATES -> kind.parse(value, choices);
                case CHOICE -> kind.parse(value.toLowerCase(Locale.ROOT), choices);
            };
        } catch (FlagValueException e) {
            throw new FlagValueException(expected(e));
        }
    }

    private Object number(String value) throws FlagValueException {
        Kind plain = kind == Kind.DURATION ? Kind.INT : kind;
        if (value.matches("[+-]?\\d+")) {
            // Decimal even with a leading zero, which Go would take for octal.
            return plain.parse(value.replaceFirst("^\\+?(-?)0*(?=\\d)", "$1"), choices);
        }
        boolean duration = kind == Kind.DURATION || (millis && value.matches(".*[smh]"));
        return plain.parse(duration ? Long.toString(GoDuration.millis(value)) : value, choices);
    }

    /** Go's own reason for most kinds is "parse error". */
    private String expected(FlagValueException failure) {
        if (millis) {
            return "expected milliseconds, or a duration such as 100ms or 5s";
        }
        return switch (kind) {
            case BOOL -> "expected true or false";
            case INT -> "expected a whole number";
            case UINT -> "expected a whole number of at least 0";
            case UINT32 -> "expected a whole number from 0 to 4294967295";
            case CHOICE -> "expected one of " + String.join(", ", choices);
            default -> String.valueOf(failure.getMessage());
        };
    }
}
