package dev.quoin.backend.size;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;

/** A layer over an engine that changes its batches and snapshots, and passes all other calls on. */
public abstract class ForwardingBackend implements Backend {
    protected final Backend engine;

    protected ForwardingBackend(Backend engine) {
        this.engine = engine;
    }

    @Override
    public void sync() throws BackendException {
        engine.sync();
    }

    @Override
    public int batchBytesMin() {
        return engine.batchBytesMin();
    }

    @Override
    public long sizeOnDisk() {
        return engine.sizeOnDisk();
    }

    @Override
    public long sizeInUse() {
        return engine.sizeInUse();
    }

    @Override
    public void reclaim() {
        engine.reclaim();
    }

    @Override
    public void close() throws BackendException {
        engine.close();
    }
}
