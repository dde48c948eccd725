package dev.quoin.itests.operations.torture;

/** Takes its key space's lock through one member, holds it for a moment, and releases it. */
final class Locker extends Client {
    private static final long HOLD_MILLIS = 40;
    private static final long PAUSE_MILLIS = 1000;

    private final Store store;
    private final KeySpace keys;

    Locker(Store store, Node node, KeySpace keys) {
        super(store + " locker on " + node);
        this.store = store;
        this.keys = keys;
    }

    @Override
    void step() throws Retry, InterruptedException {
        // What a failed step left.
        store.unlock();
        store.lock();
        keys.onLocked(name());
        Thread.sleep(HOLD_MILLIS);
        keys.onUnlocking();
        store.unlock();
        succeeded();
        Thread.sleep(PAUSE_MILLIS);
    }
}
