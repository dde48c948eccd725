package dev.quoin.mvcc.watch;

import java.util.ArrayList;
import java.util.List;

/** The watchers of one range, by filter. */
final class WatcherGroup {

    private final WatchRange range;
    private final List<List<Watcher>> byFilter = new ArrayList<>(WatchFilter.COUNT);
    private int size;

    WatcherGroup(WatchRange range) {
        this.range = range;
        for (int i = 0; i < WatchFilter.COUNT; i++) {
            byFilter.add(new ArrayList<>(0));
        }
    }

    WatchRange range() {
        return range;
    }

    boolean isEmpty() {
        return size == 0;
    }

    /** The watchers of a filter. To remove while iterating, iterate backwards. */
    List<Watcher> watchers(int filter) {
        return byFilter.get(filter);
    }

    void add(Watcher watcher) {
        List<Watcher> list = byFilter.get(watcher.filter.ordinal());
        watcher.slot = list.size();
        list.add(watcher);
        size++;
    }

    /** Removes a watcher; the last of its list takes its place. */
    void remove(Watcher watcher) {
        List<Watcher> list = byFilter.get(watcher.filter.ordinal());
        Watcher last = list.remove(list.size() - 1);
        if (last != watcher) {
            list.set(watcher.slot, last);
            last.slot = watcher.slot;
        }
        watcher.slot = -1;
        size--;
    }
}
