package dev.quoin.mvcc.watch;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.rpc.mvccpb.Event;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One pass over a revision whose events do not fit into memory as objects, such as the deletion of a large prefix. What each
 * watcher wants of it is encoded as it is read. Where all of that together exceeds the limit, batches are put off to
 * another pass; one that exceeds it alone is left to {@link CompressedEvents}. Used by one thread.
 *
 * <p>The apply thread builds no events for a revision above 4 MiB. The limit of a pass is a twelfth of the heap.
 */
final class LargeRevision {
    private static final Threshold PASS_BYTES_MAX =
            Threshold.bytes("large-revision-pass", LargeCatchUp.REVISION_BYTES_MAX);

    /** The heap of a batch that is being encoded, beside its events. */
    private static final int BUILDER_BYTES = 500;

    private final History history;
    private final long bytesMax;
    private final long passBytesMax;

    /** It has one watcher of each range. */
    private final WatcherIndex index = new WatcherIndex();

    private final Map<WatchRange, Map<WatchFilter, Group>> groups = new LinkedHashMap<>();

    /** The groups that have events, in the order of their first. */
    private final ArrayDeque<Group> begun = new ArrayDeque<>();

    private long bytes;

    /** The current event with its previous value, once a group has asked for that. */
    private @Nullable Event withPrevious;

    /** The watchers that have the same range and filter. */
    static final class Group {
        final List<Watcher> watchers = new ArrayList<>(1);

        /** Whether this pass has no batch for the group: it is too large, or is put off to another pass. */
        boolean dropped;

        boolean tooLarge;
        private boolean acceptsPieces = true;
        private EncodedEvents.@Nullable Builder events;

        /** Returns the batch, once, or null if the group wants no event of the revision. */
        @Nullable
        WatchEvents build(long revision) {
            EncodedEvents.Builder built = events;
            events = null;
            return built == null ? null : built.build(revision);
        }
    }

    LargeRevision(History history, List<Watcher> watchers, long bytesMax) {
        this.history = history;
        this.bytesMax = bytesMax;
        this.passBytesMax = Math.min(bytesMax, PASS_BYTES_MAX.get());
        for (Watcher watcher : watchers) {
            if (!groups.containsKey(watcher.range)) {
                index.add(watcher);
            }
            Group group = groups.computeIfAbsent(watcher.range, range -> new LinkedHashMap<>(2))
                    .computeIfAbsent(watcher.filterOfNext(), filter -> new Group());
            group.watchers.add(watcher);
            group.acceptsPieces &= watcher.stream.acceptsPieces;
        }
    }

    /** Reads the revision. At least one group is not put off. */
    List<Group> read(long revision) throws BackendException {
        history.read(revision, revision, EventBatch.passing(this::offer));
        return groups.values().stream()
                .flatMap(ofRange -> ofRange.values().stream())
                .toList();
    }

    private void offer(Event event) {
        withPrevious = null;
        index.watching(
                event.getKv().getKey(),
                found -> Objects.requireNonNull(groups.get(found.range())).forEach((filter, group) -> {
                    if (!group.dropped && filter.admits(event)) {
                        add(group, filter.previous() ? withPrevious(event) : event);
                    }
                }));
    }

    private Event withPrevious(Event event) {
        if (withPrevious == null) {
            withPrevious = EventRun.withPrevious(event, history);
        }
        return withPrevious;
    }

    private void add(Group group, Event event) {
        if (group.events == null) {
            group.events = new EncodedEvents.Builder();
            begun.add(group);
            bytes += BUILDER_BYTES;
        }
        bytes += group.events.add(event);
        if (group.events.bytes() > (group.acceptsPieces ? passBytesMax : bytesMax)) {
            group.tooLarge = true;
            begun.removeLastOccurrence(group);
            drop(group);
        }
        // A deletion's keys are sorted, so the batches that began first are complete, and the least work is lost with
        // the last.
        while (bytes > passBytesMax && begun.size() > 1) {
            drop(begun.removeLast());
        }
    }

    private void drop(Group group) {
        bytes -= (long) BUILDER_BYTES + Objects.requireNonNull(group.events).bytes();
        group.events = null;
        group.dropped = true;
    }
}
