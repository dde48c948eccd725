package dev.quoin.server.snapshot;

import dev.quoin.api.mvcc.DuplicateWatchIdException;
import dev.quoin.api.mvcc.EmptyWatchRangeException;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.api.mvcc.WatchListener;
import dev.quoin.api.mvcc.WatchSpec;
import dev.quoin.api.mvcc.WatchStream;
import dev.quoin.rpc.mvccpb.Event;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A watch stream that survives the installation of a snapshot. It records each watcher's next revision, and recreates
 * the watcher from that revision in the new store.
 *
 * <p>Lock order: this object, then the store. The listener is called with the store's lock held, and so takes no lock
 * here.
 *
 * <p>A watcher whose revisions are missing in the snapshot is canceled as compacted.
 */
final class ResumingWatchStream implements WatchStream {

    private static final long CHOSEN = 0;
    private static final long WHOLE_STREAM = -1;

    private final WatchListener listener;
    private final Supplier<MvccStore> current;
    private final BooleanSupplier keepsTombstones;
    private final Consumer<ResumingWatchStream> closed;
    private final TreeMap<Long, Watcher> watchers = new TreeMap<>();

    /** The first revision that a watcher has not seen. */
    private final Map<Long, AtomicLong> next = new ConcurrentHashMap<>();

    private MvccStore store;
    private WatchStream stream;
    private long nextId;
    private boolean ended;
    private volatile boolean leaving;

    /** Whether a request for the stream's progress is unanswered. */
    private volatile boolean progressOwed;

    /** @param compactedAtStart the compacted revision when the client created the watcher */
    private record Watcher(WatchSpec spec, long compactedAtStart) {}

    /** @param keepsTombstones whether the compactions of all members keep the deletions at their own revision */
    ResumingWatchStream(
            WatchListener listener,
            Supplier<MvccStore> current,
            BooleanSupplier keepsTombstones,
            Consumer<ResumingWatchStream> closed) {
        this.listener = listener;
        this.current = current;
        this.keepsTombstones = keepsTombstones;
        this.closed = closed;
        this.store = current.get();
        this.stream = store.watch(new Noting());
    }

    /**
     * Moves the watchers to the current store if it has been replaced. Atomic, so that a request finds them in one of
     * the two.
     */
    synchronized void follow() {
        MvccStore into = current.get();
        if (!ended && !into.equals(store)) {
            leave();
            if (!keepsTombstones.getAsBoolean()) {
                cancelAt(into.compactRevision());
            }
            enter(into);
        }
    }

    private void leave() {
        leaving = true;
        // The old store no longer changes. Its progress notifications record how far the synced watchers have come.
        watchers.keySet().forEach(stream::requestProgress);
        stream.close();
        watchers.keySet().retainAll(next.keySet());
        leaving = false;
    }

    /**
     * Cancels the watchers that need a revision whose deletions may have been removed since they were created. The new store would
     * let them start there.
     */
    private void cancelAt(long compacted) {
        watchers.forEach((id, watcher) -> {
            if (watcher.compactedAtStart() < compacted && nextOf(id, watcher) == compacted) {
                next.remove(id);
                listener.compacted(id, compacted + 1);
            }
        });
        watchers.keySet().retainAll(next.keySet());
    }

    private void enter(MvccStore into) {
        store = into;
        stream = into.watch(new Noting());
        watchers.forEach((id, watcher) -> {
            WatchSpec spec = watcher.spec();
            try {
                stream.create(at(spec, id, nextOf(id, watcher)));
            } catch (DuplicateWatchIdException | EmptyWatchRangeException e) {
                throw new IllegalStateException("a watcher that was there before", e);
            }
        });
        if (progressOwed) {
            stream.requestProgress(WHOLE_STREAM);
        }
    }

    @Override
    public synchronized long create(WatchSpec spec) throws DuplicateWatchIdException, EmptyWatchRangeException {
        follow();
        long id = spec.watchId();
        if (id == CHOSEN) {
            while (next.containsKey(nextId)) {
                nextId++;
            }
            id = nextId;
        } else if (next.containsKey(id)) {
            throw new DuplicateWatchIdException();
        }
        Watcher watcher = new Watcher(spec, store.compactRevision());
        next.put(id, new AtomicLong(spec.startRevision() > 0 ? spec.startRevision() : store.revision() + 1));
        try {
            // Id 0 asks the store to choose, and its first choice is 0. There is no other way to request that id.
            stream.create(at(spec, id, spec.startRevision()));
        } catch (DuplicateWatchIdException | EmptyWatchRangeException e) {
            next.remove(id);
            throw e;
        }
        if (spec.watchId() == CHOSEN) {
            nextId++;
        }
        watchers.put(id, watcher);
        return id;
    }

    @Override
    public synchronized boolean cancel(long watchId) {
        watchers.remove(watchId);
        next.remove(watchId);
        return stream.cancel(watchId);
    }

    @Override
    public synchronized void requestProgress(long watchId) {
        if (watchId == WHOLE_STREAM) {
            progressOwed = true;
        }
        stream.requestProgress(watchId);
    }

    @Override
    public synchronized void resume() {
        stream.resume();
    }

    @Override
    public void close() {
        closed.accept(this);
        synchronized (this) {
            ended = true;
            watchers.clear();
            next.clear();
            stream.close();
        }
    }

    private long nextOf(long id, Watcher watcher) {
        AtomicLong revision = next.get(id);
        return revision == null ? watcher.spec().startRevision() : revision.get();
    }

    private void advance(long id, long revision) {
        AtomicLong at = next.get(id);
        if (at != null) {
            at.accumulateAndGet(revision, Math::max);
        }
    }

    private static WatchSpec at(WatchSpec spec, long id, long startRevision) {
        return new WatchSpec(
                id, spec.key(), spec.end(), startRevision, spec.withoutPuts(), spec.withoutDeletes(), spec.previous());
    }

    /** Passes events on, and advances a watcher's next revision once the listener has accepted them. */
    private final class Noting implements WatchListener {
        @Override
        public boolean offer(long watchId, WatchEvents events) {
            List<Event> list = events.events();
            if (list.isEmpty()) {
                advance(watchId, events.revision() + 1);
                if (leaving) {
                    return true;
                }
                boolean taken = listener.offer(watchId, events);
                if (taken && watchId == WHOLE_STREAM) {
                    progressOwed = false;
                }
                return taken;
            }
            if (!listener.offer(watchId, events)) {
                return false;
            }
            long last = list.get(list.size() - 1).getKv().getModRevision();
            advance(watchId, last + 1);
            return true;
        }

        @Override
        public boolean acceptsPieces() {
            return listener.acceptsPieces();
        }

        @Override
        public void compacted(long watchId, long compactRevision) {
            next.remove(watchId);
            listener.compacted(watchId, compactRevision);
        }
    }
}
