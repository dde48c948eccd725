package dev.quoin.itests.operations.torture;

import java.time.Instant;

/** Keeps one lease alive through one member. */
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
}
