package dev.quoin.backend.directory;

import dev.quoin.api.backend.BackendException;
import dev.quoin.backend.engine.GuardedFactory;
import dev.quoin.backend.size.MeasuredBackend;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An open engine with the name of its directory. Each snapshot holds a reference to it, so that after a switch it is closed
 * with its last snapshot.
 */
public final class OpenEngine {

    public final GuardedFactory factory;
    public final MeasuredBackend backend;
    public final String directory;

    private final SyncedBatches synced;
    private final AtomicInteger holders = new AtomicInteger(1);
    private volatile Runnable whenUnused = () -> {};

    OpenEngine(GuardedFactory factory, MeasuredBackend backend, String directory, SyncedBatches synced) {
        this.synced = synced;
        this.factory = factory;
        this.backend = backend;
        this.directory = directory;
    }

    /** A snapshot of the newest state, which the caller must release. No other thread may be applying a batch. */
    public SharedSnapshot snapshot() throws BackendException {
        return new SharedSnapshot(this, backend.snapshot());
    }

    /** Records outside the engine that the store must never open with less than it has now. It must just have been synced. */
    public void recordSynced() {
        if (factory.durable()) {
            synced.write(backend.batches());
        }
    }

    void hold() {
        holders.incrementAndGet();
    }

    public void release() {
        if (holders.decrementAndGet() == 0) {
            whenUnused.run();
        }
    }

    /** Releases the opener's reference; {@code closing} runs once, on the thread that releases the last one. */
    public void retire(Runnable closing) {
        whenUnused = closing;
        release();
    }
}
