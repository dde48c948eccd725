package dev.quoin.server.snapshot;

import dev.quoin.api.backend.StateStore;
import dev.quoin.api.mvcc.MvccOptions;
import dev.quoin.api.mvcc.MvccStores;
import dev.quoin.api.mvcc.WatchListener;
import dev.quoin.api.mvcc.WatchStream;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the member's {@link State}. An object that outlives a request must get the state anew for each use. When a
 * snapshot replaces it, reads in progress end on the old state, and watchers continue on the new one without missing an
 * event.
 */
public final class CurrentState {

    private final Set<ResumingWatchStream> streams = new LinkedHashSet<>();
    private volatile State state;
    private StateStore.@Nullable Checkpoint checkpoint;

    public CurrentState(State first) {
        state = first;
    }

    public State get() {
        return state;
    }

    /** Sets the checkpoint writer of this store and of each later one. */
    public synchronized void checkpointBy(StateStore.Checkpoint writer) {
        checkpoint = writer;
        state.store().checkpointBy(writer);
    }

    /**
     * Opens a stream that moves to each new store.
     *
     * @param keepsTombstones whether the compactions of all members keep the deletions at their own revision
     */
    public synchronized WatchStream watch(WatchListener listener, BooleanSupplier keepsTombstones) {
        ResumingWatchStream stream =
                new ResumingWatchStream(listener, () -> state.keyValues(), keepsTombstones, this::forget);
        streams.add(stream);
        return stream;
    }

    /** Opens the key-values anew, after their records have changed. The apply thread, between transactions. */
    public void reopenKeyValues(MvccStores stores, MvccOptions options) throws IOException {
        State former = state;
        // First, so that two compactions never work on one store.
        former.keyValues().close();
        replace(new State(former.store(), former.tree(), stores.open(former.store(), options)));
    }

    /** Returns the old state, which its readers may still need. The apply thread, between transactions. */
    synchronized State replace(State next) {
        State former = state;
        if (checkpoint != null) {
            next.store().checkpointBy(checkpoint);
        }
        state = next;
        streams.forEach(ResumingWatchStream::follow);
        former.tree().endWatches();
        return former;
    }

    private synchronized void forget(ResumingWatchStream stream) {
        streams.remove(stream);
    }
}
