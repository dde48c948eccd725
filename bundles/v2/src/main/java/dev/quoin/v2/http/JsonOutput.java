package dev.quoin.v2.http;

import dev.quoin.gocompat.json.GoJson;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Writes JSON byte for byte as Go's {@code encoding/json} does. */
public final class JsonOutput {

    private static final DateTimeFormatter RFC_3339 = new DateTimeFormatterBuilder()
            .appendPattern("uuuu-MM-dd'T'HH:mm:ss")
            .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
            .appendLiteral('Z')
            .toFormatter(Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private final StringBuilder out = new StringBuilder(256);
    private boolean afterValue;

    public JsonOutput begin(char bracket) {
        separate();
        out.append(bracket);
        afterValue = false;
        return this;
    }

    public JsonOutput end(char bracket) {
        out.append(bracket);
        afterValue = true;
        return this;
    }

    /** A member's name, which needs no escapes. */
    public JsonOutput name(String name) {
        separate();
        out.append('"').append(name).append("\":");
        afterValue = false;
        return this;
    }

    public JsonOutput field(String name, String value) {
        return name(name).text(value);
    }

    /** An unsigned number. */
    public JsonOutput field(String name, long value) {
        return name(name).literal(Long.toUnsignedString(value));
    }

    public JsonOutput field(String name, Instant value) {
        return field(name, RFC_3339.format(value));
    }

    /** An array of strings, or null. */
    public JsonOutput field(String name, @Nullable List<String> values) {
        if (values == null) {
            return name(name).literal("null");
        }
        name(name).begin('[');
        values.forEach(this::text);
        return end(']');
    }

    public JsonOutput decimal(String name, double value) {
        return name(name).literal(BigDecimal.valueOf(value).stripTrailingZeros().toPlainString());
    }

    public JsonOutput literal(String value) {
        separate();
        out.append(value);
        afterValue = true;
        return this;
    }

    public JsonOutput text(String value) {
        separate();
        GoJson.escape(out.append('"'), value, 0, value.length(), true);
        out.append('"');
        afterValue = true;
        return this;
    }

    /** The line break that Go's {@code json.Encoder} puts after a value. */
    public JsonOutput newline() {
        out.append('\n');
        return this;
    }

    /** Characters written since the last {@link #take}. */
    public int length() {
        return out.length();
    }

    /** Removes and returns what was written so far. */
    public byte[] take() {
        byte[] bytes = out.toString().getBytes(StandardCharsets.UTF_8);
        out.setLength(0);
        return bytes;
    }

    private void separate() {
        if (afterValue) {
            out.append(',');
        }
    }
}
