package dev.quoin.backend.engine;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.WriteBatch;
import java.util.Objects;

/** An engine's open store, which throws only Quoin's exceptions. So do its snapshots and their cursors. */
record GuardedBackend(EngineCalls calls, EngineWrites writes, Backend engine) implements Backend {

    @Override
    public void apply(WriteBatch batch, Durability durability) throws BackendException {
        writes.run(() -> engine.apply(batch, durability));
    }

    @Override
    public void sync() throws BackendException {
        writes.run(engine::sync);
    }

    @Override
    public BackendSnapshot snapshot() throws BackendException {
        return calls.call(() -> new GuardedSnapshot(calls, Objects.requireNonNull(engine.snapshot())));
    }

    @Override
    public int valueBytesMax() {
        return calls.callUnchecked(engine::valueBytesMax);
    }

    @Override
    public int batchBytesMin() {
        return calls.callUnchecked(engine::batchBytesMin);
    }

    @Override
    public long sizeOnDisk() {
        return calls.callUnchecked(engine::sizeOnDisk);
    }

    @Override
    public long sizeInUse() {
        return calls.callUnchecked(engine::sizeInUse);
    }

    @Override
    public void reclaim() {
        calls.runUnchecked(engine::reclaim);
    }

    @Override
    public void close() throws BackendException {
        writes.run(engine::close);
    }
}
