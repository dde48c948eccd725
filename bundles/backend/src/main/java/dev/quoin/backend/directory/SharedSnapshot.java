package dev.quoin.backend.directory;

import dev.quoin.api.backend.BackendSnapshot;
import java.util.concurrent.atomic.AtomicInteger;

/** A reference-counted snapshot of an engine, closed when its last user releases it. Any thread. */
public final class SharedSnapshot {

    private final OpenEngine engine;
    private final BackendSnapshot snapshot;
    private final AtomicInteger users = new AtomicInteger(1);

    public SharedSnapshot(OpenEngine engine, BackendSnapshot snapshot) {
        this.engine = engine;
        this.snapshot = snapshot;
        engine.hold();
    }

    /** Adds a user; false if the snapshot is already closed. */
    public boolean acquire() {
        int n = users.get();
        while (n > 0) {
            int seen = users.compareAndExchange(n, n + 1);
            if (seen == n) {
                return true;
            }
            n = seen;
        }
        return false;
    }

    /** Adds a user to a snapshot that is known to be open, and returns it. */
    public SharedSnapshot share() {
        if (!acquire()) {
            throw new IllegalStateException("the snapshot is closed");
        }
        return this;
    }

    public void release() {
        if (users.decrementAndGet() == 0) {
            snapshot.close();
            engine.release();
        }
    }

    /** The name of the store's directory. */
    public String directory() {
        return engine.directory;
    }

    /** The engine's snapshot, whose values have checksums. Valid until the caller releases it. */
    public BackendSnapshot stored() {
        return snapshot;
    }
}
