package dev.quoin.archive;

import dev.quoin.api.env.Clock;
import dev.quoin.api.metrics.Meters;

/** The metrics of the last reader that asked this member. Any thread. */
final class ReaderLag {

    private static final long PRESENT_MILLIS = 15_000;

    private final Clock clock;
    private volatile long lastRead;
    private volatile long storedUntil;

    ReaderLag(Clock clock, Meters meters) {
        this.clock = clock;
        meters.gauge(
                "quoin_archive_readers",
                "1 if an archiver has read this member's log in the last 15 seconds, else 0.",
                () -> clock.wallMillis() - lastRead < PRESENT_MILLIS ? 1 : 0);
        meters.gauge(
                "quoin_archive_last_read_timestamp_seconds",
                "When an archiver last read this member's log; 0 for never.",
                () -> lastRead / 1e3);
        meters.gauge(
                "quoin_archive_lag_seconds",
                "The age of the newest point that it had stored by then; 0 if unknown.",
                () -> storedUntil == 0 ? 0 : Math.max(0, clock.wallMillis() - storedUntil) / 1e3);
    }

    /** @param stored up to when the reader has stored the log; 0 if it does not say */
    void read(long stored) {
        lastRead = clock.wallMillis();
        if (stored > 0) {
            storedUntil = stored;
        }
    }
}
