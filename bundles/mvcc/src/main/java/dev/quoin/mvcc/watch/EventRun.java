package dev.quoin.mvcc.watch;

import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The events of consecutive whole revisions, in order. Used by one thread. */
final class EventRun {

    private final History history;
    private final long from;
    private final long upTo;
    private final List<Event> events;
    private final @Nullable Event[] withPrevious;
    private @Nullable EventKeys keys;
    private long previousBytes;

    /**
     * What a watcher is to see of a run.
     *
     * @param upTo the last revision that it covers
     */
    record Selected(List<Event> events, long upTo, long bytes) {}

    /**
     * @param from first revision that the run covers
     * @param upTo last one, whether or not there is an event of it
     */
    EventRun(History history, long from, long upTo, List<Event> events) {
        this.history = history;
        this.from = from;
        this.upTo = upTo;
        this.events = events;
        this.withPrevious = new Event[events.size()];
    }

    long from() {
        return from;
    }

    long upTo() {
        return upTo;
    }

    List<Event> events() {
        return events;
    }

    /** Returns an event, with its previous value if the filter asks for that, or null if the filter excludes the event. */
    @Nullable
    Event event(int index, WatchFilter filter) {
        Event event = events.get(index);
        if (!filter.admits(event)) {
            return null;
        }
        return filter.previous() ? withPrevious(index) : event;
    }

    /**
     * Selects the events that a watcher wants from its next revision on; there may be none. Previous values
     * can make the selection much larger than the run, so it may end before the run does, or even before the run's first
     * revision.
     */
    Selected select(Watcher watcher) {
        if (keys == null) {
            keys = new EventKeys(events);
        }
        WatchFilter filter = watcher.filter;
        EventBatch eventBatch =
                new EventBatch(CatchUp.EVENTS_MAX.get(), filter.previous() ? CatchUp.BYTES_MAX.get() : Long.MAX_VALUE);
        long last = upTo;
        long revision = 0;
        for (int i : keys.within(watcher.range)) {
            if (eventBatch.cut()) {
                break;
            }
            KeyValue kv = events.get(i).getKv();
            if (kv.getModRevision() != revision && eventBatch.full()) {
                last = kv.getModRevision() - 1;
                break;
            }
            revision = kv.getModRevision();
            Event event = revision < watcher.next
                    ? null
                    : event(i, revision == watcher.next ? watcher.filterOfNext() : filter);
            if (event != null) {
                eventBatch.add(event);
            }
        }
        long bytes =
                eventBatch.events().stream().mapToLong(Event::getSerializedSize).sum();
        return new Selected(eventBatch.events(), eventBatch.upTo(last), bytes);
    }

    /** Bytes of the previous key-values that were read for this run so far. */
    long previousBytes() {
        return previousBytes;
    }

    private Event withPrevious(int index) {
        Event event = withPrevious[index];
        if (event == null) {
            event = withPrevious(events.get(index), history);
            previousBytes += event.getPrevKv().getSerializedSize();
            if (previousBytes <= EventBatch.HEAP_BYTES_MAX.get()) {
                withPrevious[index] = event;
            }
        }
        return event;
    }

    /** An event with the key-value before it, where there is one. */
    static Event withPrevious(Event event, History history) {
        KeyValue kv = event.getKv();
        boolean creates = event.getType() == Event.EventType.PUT && kv.getCreateRevision() == kv.getModRevision();
        KeyValue previous = creates ? null : history.previous(kv.getKey(), kv.getModRevision());
        return previous == null ? event : event.toBuilder().setPrevKv(previous).build();
    }
}
