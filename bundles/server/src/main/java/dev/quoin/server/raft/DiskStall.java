package dev.quoin.server.raft;

import dev.quoin.api.env.Clock;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects writes to the WAL that take most of an election time-out.
 *
 * <p>A write has stalled when it takes an election time-out less two heartbeats. The metric
 * {@code quoin_server_log_disk_stalled} is then 1.
 */
public final class DiskStall {

    /** For how many times the limit {@link #stalled} stays true, so that a series of slow writes reads as one stall. */
    private static final int REPORTED_LIMITS = 5;

    private static final Logger LOG = LoggerFactory.getLogger(DiskStall.class);
    private static final long NOT_WRITING = 0;

    private final Clock clock;
    private final long tooLongNanos;
    private final AtomicLong stalls = new AtomicLong();
    private volatile long writingSince = NOT_WRITING;
    private volatile boolean stalled;

    // The next two fields belong to the thread that calls begins().
    private long reportedWrite = NOT_WRITING;
    private long lastSeenNanos;

    /**
     * @param tooLongMillis the duration from which a write has stalled; below the election timeout, after which a
     *     leader that cannot write stops its heartbeats
     */
    public DiskStall(Clock clock, long tooLongMillis) {
        this.clock = clock;
        this.tooLongNanos = TimeUnit.MILLISECONDS.toNanos(tooLongMillis);
    }

    Clock clock() {
        return clock;
    }

    interface Write {
        void run() throws IOException;
    }

    /** Runs a write, and records its start while it runs. Called by the thread that writes the log. */
    void watched(Write write) throws IOException {
        long since = clock.nanos();
        writingSince = since == NOT_WRITING ? 1 : since;
        try {
            write.run();
        } finally {
            writingSince = NOT_WRITING;
        }
    }

    /** True once for each stalled write. Always called on the same thread, several times in an election timeout. */
    boolean begins() {
        long since = writingSince;
        long now = clock.nanos();
        if (since == NOT_WRITING || now - since <= tooLongNanos) {
            if (stalled && now - lastSeenNanos > REPORTED_LIMITS * tooLongNanos) {
                stalled = false;
                LOG.info("the log's disk syncs again");
            }
            return false;
        }
        lastSeenNanos = now;
        if (!stalled) {
            stalled = true;
            stalls.incrementAndGet();
            LOG.atError()
                    .addKeyValue("stalled-millis", TimeUnit.NANOSECONDS.toMillis(now - since))
                    .log("the log's disk has stalled: a write or sync does not come back");
        }
        boolean first = since != reportedWrite;
        reportedWrite = since;
        return first;
    }

    /** Whether a write is taking too long, or one did a few seconds ago. */
    public boolean stalled() {
        return stalled;
    }

    /** How often {@link #stalled} has become true. */
    public long stalls() {
        return stalls.get();
    }
}
