package dev.quoin.server;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.shares.StateHeap;
import dev.quoin.server.apply.HeapLimit;

/** What the store needs from its member for a switch to an engine on the heap: a checkpoint, and whether the state would fit. */
record StoreOwner(Consensus consensus, HeapLimit heap) implements StateStore.Checkpoint, StateHeap {
    @Override
    public void complete(Watcher watcher) throws BackendException {
        consensus.snapshots().checkpoint(consensus.loop(), watcher);
    }

    @Override
    public long usedBytesWith(long engineBytes) {
        return heap.usedBytesWith(engineBytes);
    }

    @Override
    public long lowSpaceBytes() {
        return heap.lowSpaceBytes();
    }
}
