package dev.quoin.v2store;

import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Node;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The newest events, oldest first. Only watches read them, and no operation's outcome depends on them, so members with
 * different heaps may keep different numbers.
 */
final class EventHistory {

    /** Most events kept. */
    static final int EVENTS_MAX = 1000;

    private final Deque<V2Event> events = new ArrayDeque<>();
    private final Deque<Long> sizes = new ArrayDeque<>();
    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();
    private long lastIndex;
    private long added;

    /** @param bytesMax events hold their values: with large ones fewer are kept, but always the newest */
    EventHistory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    void add(V2Event event) {
        long size = Footprint.of(event);
        events.addLast(event);
        sizes.addLast(size);
        long total = bytes.get() + size;
        while (events.size() > EVENTS_MAX || (total > bytesMax && events.size() > 1)) {
            events.removeFirst();
            total -= sizes.removeFirst();
        }
        bytes.set(total);
        lastIndex = event.node().modifiedIndex();
        added++;
    }

    /** Any thread. */
    long bytes() {
        return bytes.get();
    }

    Collection<V2Event> events() {
        return Collections.unmodifiableCollection(events);
    }

    /** Index of the oldest event kept, 0 where there is none. */
    long startIndex() {
        return events.isEmpty() ? 0 : events.getFirst().node().modifiedIndex();
    }

    long lastIndex() {
        return lastIndex;
    }

    /** Place of the next event in etcd's ring. */
    int ringBack() {
        return (int) Math.floorMod(added, (long) EVENTS_MAX);
    }

    /** Restores the ring's position during recovery; {@link #add} continues from there. */
    void continueAt(int ringBack, long newestIndex) {
        added = ringBack;
        lastIndex = newestIndex;
    }

    /** The first events, from an index on, that a watch of a clean path covers. */
    List<V2Event> matching(String path, boolean recursive, long since, int limit) {
        if (Long.compareUnsigned(since, lastIndex) > 0) {
            return List.of();
        }
        return events.stream()
                .filter(event -> event.index() >= since && covers(path, recursive, event))
                .limit(limit)
                .toList();
    }

    /** etcd's rule for the history: unlike live events, these include hidden keys. */
    private static boolean covers(String path, boolean recursive, V2Event event) {
        String key = event.node().key();
        V2Node previous = event.previous();
        boolean removesDirectory = previous != null
                && previous.directory()
                && (event.action().equals("delete") || event.action().equals("expire"));
        return !event.refresh()
                && (key.equals(path)
                        || (recursive && key.startsWith(NodePath.child(path, "")))
                        || (removesDirectory && path.startsWith(key)));
    }
}
