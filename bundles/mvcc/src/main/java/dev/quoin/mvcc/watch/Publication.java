package dev.quoin.mvcc.watch;

import dev.quoin.rpc.mvccpb.Event;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One new revision on its way to the synced watchers. Watchers that see the same events share the same
 * {@link SharedEvents}, even if the ranges differ.
 */
final class Publication {

    /** Positions in the revision's events. They count from the first, so that a few late ones take little memory. */
    record Positions(int first, BitSet offsets) {
        void add(int position) {
            offsets.set(position - first);
        }
    }

    private record Content(Positions changes, WatchFilter filter) {}

    private final long revision;
    private final EventRun run;
    private final Map<WatcherGroup, Positions> matches = new LinkedHashMap<>();
    private final Map<Content, SharedEvents> shared = new HashMap<>();

    Publication(long revision, List<Event> events, History history) {
        this.revision = revision;
        this.run = new EventRun(history, revision, revision, events);
    }

    /** Finds the groups that watch a key of this revision; the index may change afterwards. */
    Map<WatcherGroup, Positions> match(List<Event> events, WatcherIndex index) {
        for (int i = 0; i < events.size(); i++) {
            int change = i;
            index.watching(
                    events.get(i).getKv().getKey(),
                    group -> matches.computeIfAbsent(group, absent -> new Positions(change, new BitSet()))
                            .add(change));
        }
        return matches;
    }

    /** Whether so many previous values were read that the remaining watchers who want them are left to catch up. */
    boolean exhausted() {
        return run.previousBytes() > EventBatch.HEAP_BYTES_MAX.get();
    }

    /**
     * Returns the given changes as a filter selects them, or null if it excludes them all. If the filter asks for previous
     * values, the result may be incomplete when {@link #exhausted} is true afterwards.
     */
    @Nullable
    SharedEvents events(Positions changes, WatchFilter filter) {
        Content content = new Content(changes, filter);
        SharedEvents known = shared.get(content);
        if (known == null) {
            known = new SharedEvents(revision, select(changes, filter));
            shared.put(content, known);
        }
        return known.events().isEmpty() ? null : known;
    }

    private List<Event> select(Positions positions, WatchFilter filter) {
        BitSet changes = positions.offsets();
        List<Event> selected = new ArrayList<>(changes.cardinality());
        for (int i = changes.nextSetBit(0); i >= 0; i = changes.nextSetBit(i + 1)) {
            if (filter.previous() && exhausted()) {
                break;
            }
            Event event = run.event(positions.first() + i, filter);
            if (event != null) {
                selected.add(event);
            }
        }
        return selected;
    }
}
