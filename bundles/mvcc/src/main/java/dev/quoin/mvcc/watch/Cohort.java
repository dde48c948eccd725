package dev.quoin.mvcc.watch;

import dev.quoin.rpc.mvccpb.Event;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Unsynced watchers that move through the history together. One read serves them all, and touches only those that watch one of its
 * keys. Only the catch-up thread changes a cohort.
 */
final class Cohort {
    /** The revision that is read next. It is raised under the hub's lock. */
    long next;

    private final Set<Watcher> watchers = new LinkedHashSet<>();
    private final WatcherIndex index = new WatcherIndex();

    Cohort(long next) {
        this.next = next;
    }

    int size() {
        return watchers.size();
    }

    int rangeCount() {
        return index.groupCount();
    }

    List<Watcher> watchers() {
        return List.copyOf(watchers);
    }

    /** Adds a watcher that needs no revision below {@link #next}. */
    void add(Watcher watcher) {
        watchers.add(watcher);
        index.add(watcher);
        watcher.cohort = this;
    }

    /** Takes over the watchers of a cohort that is not behind this one, and that is not used again. */
    void absorb(Cohort other) {
        for (Watcher watcher : other.watchers) {
            watcher.next = watcher.needed();
            add(watcher);
        }
    }

    /** Removes a watcher from its cohort, if it has one. */
    static void leave(Watcher watcher) {
        Cohort cohort = watcher.cohort;
        if (cohort != null) {
            watcher.next = watcher.needed();
            watcher.cohort = null;
            cohort.watchers.remove(watcher);
            cohort.index.remove(watcher);
        }
    }

    /** Returns the watchers of these events' keys, and brings their {@link Watcher#next} up to date. */
    List<Watcher> watching(List<Event> events) {
        Set<WatcherGroup> groups = new LinkedHashSet<>();
        for (int i = 0; i < events.size() && groups.size() < index.groupCount(); i++) {
            index.watching(events.get(i).getKv().getKey(), groups::add);
        }
        List<Watcher> found = new ArrayList<>();
        for (WatcherGroup group : groups) {
            for (int filter = 0; filter < WatchFilter.COUNT; filter++) {
                found.addAll(group.watchers(filter));
            }
        }
        found.forEach(watcher -> watcher.next = watcher.needed());
        return found;
    }
}
