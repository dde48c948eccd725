package dev.quoin.archiver.store;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;

/**
 * A state of the cluster.
 *
 * @param index that of the last applied entry
 * @param time in Unix milliseconds
 */
public record Point(long index, long revision, long time) {

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX");

    /** RFC 3339, in this machine's time zone. */
    public static String format(long time) {
        return TIME.format(Instant.ofEpochMilli(time).atZone(ZoneId.systemDefault()));
    }

    /** The higher of each part. */
    public Point max(Point other) {
        return new Point(Math.max(index, other.index), Math.max(revision, other.revision), Math.max(time, other.time));
    }

    @Override
    public String toString() {
        return "revision " + revision + " at " + format(time);
    }
}
