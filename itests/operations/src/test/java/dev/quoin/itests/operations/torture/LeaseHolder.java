package dev.quoin.itests.operations.torture;

import java.time.Instant;
import java.util.OptionalLong;

/** Keeps one lease alive through one member. After each interruption, the lease must have the time that its last renewal promised. */
final class LeaseHolder extends Client {
    private static final long PAUSE_MILLIS = 600;

    private final Store store;
    private long lease;
    private Instant asked = Instant.EPOCH;

    /** When the last successful renewal was sent. */
    private Instant renewed = Instant.EPOCH;

    LeaseHolder(Store store, Node node) {
        super(store + " lease holder on " + node);
        this.store = store;
    }

    @Override
    void step() throws Retry, InterruptedException {
        asked = Instant.now();
        if (lease == 0) {
            lease = store.grant();
            renewed = asked;
        } else {
            requirePromisedTime();
        }
        store.keepAlive(lease, () -> {
            renewed = asked;
            succeeded();
            Thread.sleep(PAUSE_MILLIS);
            asked = Instant.now();
        });
        lease = 0;
        if (Instant.now().isBefore(renewed.plusSeconds(Store.TTL_SECONDS))) {
            throw new AssertionError("the lease expired although it was renewed at " + renewed);
        }
    }

    private void requirePromisedTime() throws Retry, InterruptedException {
        OptionalLong left = store.secondsLeft(lease);
        // The answer is rounded down.
        if (left.isPresent()
                && Instant.now().plusSeconds(left.getAsLong() + 1).isBefore(renewed.plusSeconds(Store.TTL_SECONDS))) {
            throw new AssertionError(
                    "the lease has " + left.getAsLong() + " s left although it was renewed at " + renewed);
        }
    }
}
