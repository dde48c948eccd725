package dev.quoin.mvcc.watch;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Selects the events of an {@link EventRun} for watchers, once for all watchers that want the same events. It is not
 * thread-safe.
 */
final class Selections {

    private record Wanted(WatchRange range, WatchFilter filter, WatchFilter filterOfNext, long next) {}

    /**
     * What a watcher is handed.
     *
     * @param batch null where it wants none of these events
     * @param upTo the last revision that it has seen afterwards
     */
    record Selection(@Nullable SharedEvents batch, long upTo) {}

    private final EventRun run;
    private final long revision;
    private final Map<Wanted, Selection> shared = new HashMap<>();
    private long bytes;

    /** @param revision the store's revision, for the header */
    Selections(EventRun run, long revision) {
        this.run = run;
        this.revision = revision;
    }

    long from() {
        return run.from();
    }

    long upTo() {
        return run.upTo();
    }

    /** Whether the selections so far take so much memory that they are to be handed over before more are made. */
    boolean full() {
        return bytes > EventBatch.HEAP_BYTES_MAX.get();
    }

    /** What a watcher is to see next of the run. */
    Selection of(Watcher watcher) {
        Wanted wanted = new Wanted(watcher.range, watcher.filter, watcher.filterOfNext(), watcher.next);
        Selection known = shared.get(wanted);
        if (known == null) {
            if (full()) {
                shared.clear();
                bytes = 0;
            }
            EventRun.Selected selected = run.select(watcher);
            known = new Selection(
                    selected.events().isEmpty() ? null : new SharedEvents(revision, selected.events()),
                    selected.upTo());
            shared.put(wanted, known);
            bytes += selected.bytes();
        }
        return known;
    }
}
