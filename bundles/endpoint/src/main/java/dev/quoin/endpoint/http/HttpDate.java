package dev.quoin.endpoint.http;

import io.netty.util.AsciiString;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.function.LongSupplier;

/** The Date header, formatted at most once a second. Thread-safe. */
public final class HttpDate {
    private static final DateTimeFormatter FORMAT =
            DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ENGLISH);

    private record Formatted(long second, AsciiString text) {}

    private final LongSupplier millis;
    private volatile Formatted last = new Formatted(Long.MIN_VALUE, AsciiString.EMPTY_STRING);

    public HttpDate(LongSupplier millis) {
        this.millis = millis;
    }

    AsciiString now() {
        long second = Math.floorDiv(millis.getAsLong(), 1000);
        Formatted formatted = last;
        if (formatted.second != second) {
            formatted = new Formatted(
                    second,
                    new AsciiString(FORMAT.format(Instant.ofEpochSecond(second).atOffset(ZoneOffset.UTC))));
            last = formatted;
        }
        return formatted.text;
    }
}
