package dev.quoin.v2store;

import dev.quoin.api.v2store.V2Event;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * etcd's ring of events while its JSON is read. The ring's start position comes only after its events, and it may hold
 * far more than this member keeps, so the events with the lowest indexes are dropped as others come.
 */
final class EventRing {

    private record Kept(int place, long index, long bytes) {}

    private final long bytesMax;
    private final List<@Nullable V2Event> places = new ArrayList<>();
    private final BitSet dropped = new BitSet();
    private final Queue<Kept> oldestFirst = new PriorityQueue<>(Comparator.comparingLong(Kept::index));
    private long bytes;

    EventRing(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Fills the next place; null for one that is unused. */
    void add(@Nullable V2Event event) {
        places.add(event);
        if (event == null) {
            return;
        }
        Kept kept = new Kept(places.size() - 1, event.index(), Footprint.of(event));
        oldestFirst.add(kept);
        bytes += kept.bytes();
        while (bytes > bytesMax && oldestFirst.size() > 1) {
            Kept oldest = oldestFirst.remove();
            places.set(oldest.place(), null);
            dropped.set(oldest.place());
            bytes -= oldest.bytes();
        }
    }

    /** The newest events that follow one another without a gap. */
    EventHistory history(long size, long front, long back, long lastIndex) throws IOException {
        if (size < 0 || size > places.size() || front < 0 || (size > 0 && front >= places.size())) {
            throw new IOException(
                    "v2 tree has %d events from %d on in a ring of %d".formatted(size, front, places.size()));
        }
        EventHistory history = new EventHistory(bytesMax);
        for (long i = 0; i < size; i++) {
            int place = (int) ((front + i) % places.size());
            V2Event event = places.get(place);
            if (event != null) {
                history.add(event);
            } else if (dropped.get(place)) {
                history = new EventHistory(bytesMax);
            } else {
                throw new IOException("v2 tree lacks an event within its history");
            }
        }
        if (places.size() == EventHistory.EVENTS_MAX) {
            history.continueAt((int) back, lastIndex);
        }
        return history;
    }
}
