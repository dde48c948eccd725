package dev.quoin.mvcc.lease;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Orders leases by the time at which each must next be checked, and then by their IDs. It is a binary heap whose entries know their
 * positions, so it allocates nothing for a lease, and a new primary fills it in linear time.
 *
 * <p>Invariant: a lease has at most one entry, so the schedule is never larger than the table. An entry may be due too
 * early, because a renewal does not postpone it. The caller therefore checks the lease itself, and reschedules it if it was
 * renewed.
 */
final class LeaseSchedule {

    private static final int ABSENT = -1;

    /** The place of one lease in one schedule. */
    static final class Entry {
        private final long id;
        private long micros;
        private int position = ABSENT;

        Entry(long id) {
            this.id = id;
        }

        private boolean isBefore(Entry other) {
            return micros == other.micros ? id < other.id : micros < other.micros;
        }
    }

    private final List<Entry> heap = new ArrayList<>();

    /** Enters a lease, or moves it to another time. */
    void enter(Entry entry, long micros) {
        entry.micros = micros;
        if (entry.position == ABSENT) {
            entry.position = heap.size();
            heap.add(entry);
        }
        settle(entry, entry.position);
    }

    void remove(Entry entry) {
        if (entry.position == ABSENT) {
            return;
        }
        Entry last = heap.remove(heap.size() - 1);
        if (last.position != entry.position) {
            settle(last, entry.position);
        }
        entry.position = ABSENT;
    }

    /** Takes out a lease whose time has come, or null. */
    @Nullable
    Long takeDue(long nowMicros) {
        if (heap.isEmpty() || heap.get(0).micros > nowMicros) {
            return null;
        }
        Entry first = heap.get(0);
        remove(first);
        return first.id;
    }

    void clear() {
        heap.forEach(entry -> entry.position = ABSENT);
        heap.clear();
    }

    int size() {
        return heap.size();
    }

    /** Puts an entry at a position, or as far above or below it as the order requires. */
    private void settle(Entry entry, int position) {
        int at = position;
        while (at > 0 && entry.isBefore(heap.get((at - 1) / 2))) {
            place(heap.get((at - 1) / 2), at);
            at = (at - 1) / 2;
        }
        while (at >= position && 2 * at + 1 < heap.size()) {
            int child = 2 * at + 1;
            if (child + 1 < heap.size() && heap.get(child + 1).isBefore(heap.get(child))) {
                child++;
            }
            if (!heap.get(child).isBefore(entry)) {
                break;
            }
            place(heap.get(child), at);
            at = child;
        }
        place(entry, at);
    }

    private void place(Entry entry, int position) {
        heap.set(position, entry);
        entry.position = position;
    }
}
