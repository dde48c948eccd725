package dev.quoin.mvcc;

import dev.quoin.api.env.Clock;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs how far a rebuild of the key index has come, which takes minutes for millions of records. One thread.
 *
 * <p>It logs {@code rebuilding the key index} every 5 seconds.
 */
final class RebuildProgress {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Clock clock;
    private final Logger log;
    private long loggedAt;
    private long records;

    RebuildProgress(Clock clock) {
        this(clock, LoggerFactory.getLogger(RebuildProgress.class));
    }

    RebuildProgress(Clock clock, Logger log) {
        this.clock = clock;
        this.log = log;
        this.loggedAt = clock.nanos();
    }

    /** Counts one more record. */
    void read(long revision) {
        records++;
        long now = clock.nanos();
        if (now - loggedAt >= INTERVAL_NANOS) {
            loggedAt = now;
            log.atInfo()
                    .addKeyValue("records", records)
                    .addKeyValue("revision", revision)
                    .log("rebuilding the key index");
        }
    }
}
