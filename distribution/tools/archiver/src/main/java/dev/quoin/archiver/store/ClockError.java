package dev.quoin.archiver.store;

import java.time.Duration;

/**
 * A period in which a member's clock and the archiver's disagreed, or in which one was set. The archiver cannot tell which clock
 * is right, so the period covers the times of both. A period in which a member may have applied entries late counts as an error of its
 * whole length.
 *
 * @param from in Unix milliseconds
 * @param until 0 while it lasts
 * @param offset in milliseconds; positive if the member's clock was ahead, or a clock was set forward
 */
public record ClockError(long from, long until, long offset) {

    public boolean covers(long time) {
        return from <= time && (until == 0 || time <= until);
    }

    /** The size of an offset or an age, such as {@code 8 days}. */
    public static String describe(long millis) {
        Duration size = Duration.ofMillis(Math.abs(millis));
        if (size.toHours() >= 48) {
            return size.plusHours(12).toDays() + " days";
        }
        if (size.toMinutes() >= 120) {
            return size.plusMinutes(30).toHours() + " hours";
        }
        long seconds = size.plusMillis(500).toSeconds();
        return seconds >= 120 ? (seconds + 30) / 60 + " minutes" : seconds + (seconds == 1 ? " second" : " seconds");
    }
}
