package dev.quoin.gocompat.json;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes JSON byte for byte as Go's {@code encoding/json} does. */
public final class JsonOutput {

    private static final DateTimeFormatter RFC_3339 = new DateTimeFormatterBuilder()
            .appendPattern("uuuu-MM-dd'T'HH:mm:ss")
            .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
            .appendLiteral('Z')
            .toFormatter(Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /** {@link #stream} writes pieces of about this length, so that not even one value is held whole. */
    private static final int PIECE_CHARS = 16 << 10;

    private static final int USUAL_CHARS = 256;

    private final StringBuilder out;
    private @Nullable OutputStream target;
    private boolean afterValue;

    public JsonOutput() {
        this(0);
    }

    /** Makes room for long values with so many characters in all, so that they are not copied again as the output grows. */
    public JsonOutput(int valueChars) {
        out = new StringBuilder(USUAL_CHARS + valueChars);
    }

    /** Sends what {@code content} writes to a stream, piece by piece. */
    public static void stream(OutputStream target, Consumer<JsonOutput> content) throws IOException {
        JsonOutput json = new JsonOutput();
        json.target = target;
        try {
            content.accept(json);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        target.write(json.take());
    }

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

    public JsonOutput name(String name) {
        text(name).out.append(':');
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
        out.append('"');
        for (int from = 0; from < value.length(); ) {
            flushPiece();
            int to = target == null ? value.length() : Math.min(value.length(), from + PIECE_CHARS / 8);
            // A piece is encoded by itself, so it must not end within a surrogate pair.
            if (to < value.length() && Character.isHighSurrogate(value.charAt(to - 1))) {
                to--;
            }
            GoJson.escape(out, value, from, to, true);
            from = to;
        }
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

    private void flushPiece() {
        try {
            if (target != null && out.length() >= PIECE_CHARS) {
                target.write(take());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void separate() {
        flushPiece();
        if (afterValue) {
            out.append(',');
        }
    }
}
