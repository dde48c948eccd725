package dev.quoin.itests.operations.torture;

import dev.quoin.history.WatchLog;
import java.util.function.BooleanSupplier;

/** Watches all keys on one member, and resumes after the last event whenever the watch ends with a retriable error. */
abstract class Watcher extends Client {
    private final KeySpace keys;

    Watcher(String name, KeySpace keys) {
        super(name);
        this.keys = keys;
    }

    static Watcher over(Store store, Node node, KeySpace keys) {
        return new Watcher(store + " watcher on " + node, keys) {
            @Override
            void step() throws Retry, InterruptedException {
                long forgotten = store.watch(nextRevision(), this::saw, revision -> {
                    keys.watched().progressed(name(), revision);
                    keys.watched().checkProgress().require();
                });
                if (forgotten > 0) {
                    if (store instanceof V3Store) {
                        throw new AssertionError("canceled as compacted, though it had seen all that was compacted");
                    }
                    keys.watched().skipped(name(), forgotten);
                }
            }
        };
    }

    final long nextRevision() {
        return keys.watched().last(name()) + 1;
    }

    final void saw(WatchLog.Event event) {
        keys.watched().saw(name(), event);
        succeeded();
    }

    final boolean hasSeenLastWrite() {
        return nextRevision() > keys.lastWrite();
    }

    /** Old events are no progress. */
    @Override
    final BooleanSupplier progress() {
        long before = keys.lastWrite();
        return () -> nextRevision() - 1 > before;
    }
}
