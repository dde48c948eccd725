package dev.quoin.gocompat.text;

import java.util.List;

/** Sizes as go-humanize prints them. */
public final class ByteSize {
    private ByteSize() {}

    /** A size in decimal units, such as {@code 20 kB} or {@code 2.1 GB}. */
    public static String text(long bytes) {
        if (bytes < 10) {
            return bytes + " B";
        }
        int unit = (Long.toString(bytes).length() - 1) / 3;
        double value = Math.floor(bytes / Math.pow(1000, unit) * 10 + 0.5) / 10;
        return (value < 10 ? Double.toString(value) : Long.toString((long) Math.rint(value))) + " "
                + List.of("B", "kB", "MB", "GB", "TB", "PB", "EB").get(unit);
    }
}
