package dev.quoin.itests.operations.torture;

import java.time.Duration;
import java.time.Instant;

/** Whether a fault took so long, on a slow machine, that a Go client could not renew its lease in time. Thread-safe. */
final class Outages {
    private static final Duration TTL = Duration.ofSeconds(Store.TTL_SECONDS);

    /** Go's client renews after a third of the TTL, and its back-off may add as much as the outage again. */
    private static final Duration LONG = TTL.dividedBy(3);

    private Instant begun = Instant.MAX;
    private Instant lastLongOne = Instant.EPOCH;

    synchronized void begin() {
        begun = Instant.now();
    }

    synchronized void end() {
        if (isLong()) {
            lastLongOne = Instant.now();
        }
        begun = Instant.MAX;
    }

    synchronized boolean mayHaveCostALease() {
        return isLong() || lastLongOne.plus(TTL).isAfter(Instant.now());
    }

    private boolean isLong() {
        return begun.isBefore(Instant.now().minus(LONG));
    }
}
