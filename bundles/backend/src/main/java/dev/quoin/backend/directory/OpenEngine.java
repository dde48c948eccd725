package dev.quoin.backend.directory;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.backend.size.MeasuredBackend;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An open engine with the name of its directory, counted: whoever reads from it holds it, so that after a switch it is
 * closed when the last snapshot of it is.
 */
public final class OpenEngine {

    public final BackendFactory factory;
    public final MeasuredBackend backend;
    public final String directory;

    private final AtomicInteger holders = new AtomicInteger(1);
    private volatile Runnable whenUnused = () -> {};

    public OpenEngine(BackendFactory factory, MeasuredBackend backend, String directory) {
        this.factory = factory;
        this.backend = backend;
        this.directory = directory;
    }

    /** A snapshot of the newest state, held once for the caller. The thread that applies, or none applying. */
    public SharedSnapshot snapshot() throws BackendException {
        return new SharedSnapshot(this, backend.snapshot());
    }

    void hold() {
        holders.incrementAndGet();
    }

    public void release() {
        if (holders.decrementAndGet() == 0) {
            whenUnused.run();
        }
    }

    /** Gives up the opener's hold; {@code closing} runs once, on the thread that lets go of the engine last. */
    public void retire(Runnable closing) {
        whenUnused = closing;
        release();
    }
}
