package dev.quoin.v2store;

import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Watch;
import dev.quoin.api.v2store.V2Watcher;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The watches of one tree, by path. Events are delivered under the tree's write lock and watches are added under its read
 * lock, so none is missed; this object's monitor guards only the map, and is never held while a watcher runs.
 */
final class WatchRegistry {

    /**
     * The directory of users and roles. No client can watch it. The member does, to learn of withdrawn rights, so such a watch also
     * sees hidden names, and is left out of the statistics.
     */
    private static final String ACCOUNTS = "/2";

    private final Map<String, Set<Registration>> byPath = new HashMap<>();
    private final TreeMeters meters;
    private volatile int count;
    private volatile int ofClients;
    private boolean closed;

    WatchRegistry(TreeMeters meters) {
        this.meters = meters;
    }

    int count() {
        return count;
    }

    int ofClients() {
        return ofClients;
    }

    void countRequest(String path) {
        if (!path.equals(ACCOUNTS)) {
            meters.watchRequested();
        }
    }

    /** Registers a watch on a clean path for the events from {@code since} on. */
    V2Watch add(String path, boolean recursive, boolean stream, long since, V2Watcher watcher) {
        Registration added = new Registration(path, recursive, stream, since, watcher);
        if (!register(added)) {
            watcher.ended();
        }
        return added;
    }

    /** Delivers an event to the watches of its key, and to the recursive watches above it that it is not hidden from. */
    void changed(V2Event event) {
        if (count == 0) {
            return;
        }
        String key = event.node().key();
        deliver(key, event, false);
        int slash = key.lastIndexOf('/');
        while (slash >= 0 && !key.startsWith("/_", slash)) {
            deliver(slash == 0 ? NodePath.ROOT : key.substring(0, slash), event, true);
            slash = key.lastIndexOf('/', slash - 1);
        }
        if (slash >= ACCOUNTS.length() && key.startsWith(ACCOUNTS + "/")) {
            deliver(ACCOUNTS, event, true);
        }
    }

    /** Delivers the removal of a directory to the watches of a node that was in it. */
    void removedWith(String path, V2Event event) {
        deliver(path, event, false);
    }

    /** Ends all watches, and those that are added later. */
    void close() {
        for (Registration registration : closeAndList()) {
            if (remove(registration)) {
                registration.watcher.ended();
            }
        }
    }

    private void deliver(String path, V2Event event, boolean recursiveOnly) {
        for (Registration watch : at(path)) {
            if ((recursiveOnly && !watch.recursive) || Long.compareUnsigned(event.index(), watch.since) < 0) {
                continue;
            }
            if (watch.stream) {
                watch.watcher.changed(event);
            } else if (remove(watch)) {
                watch.watcher.changed(event);
                watch.watcher.ended();
            }
        }
    }

    private synchronized List<Registration> at(String path) {
        Set<Registration> watches = byPath.get(path);
        return watches == null ? List.of() : new ArrayList<>(watches);
    }

    private synchronized List<Registration> closeAndList() {
        closed = true;
        return byPath.values().stream().flatMap(Set::stream).toList();
    }

    private synchronized boolean register(Registration watch) {
        if (!closed) {
            byPath.computeIfAbsent(watch.path, path -> new HashSet<>()).add(watch);
            adjust(watch, 1);
        }
        return !closed;
    }

    private synchronized boolean remove(Registration watch) {
        Set<Registration> watches = byPath.get(watch.path);
        if (watches == null || !watches.remove(watch)) {
            return false;
        }
        if (watches.isEmpty()) {
            byPath.remove(watch.path);
        }
        adjust(watch, -1);
        return true;
    }

    private synchronized void adjust(Registration watch, int change) {
        count += change;
        if (!watch.path.equals(ACCOUNTS)) {
            ofClients += change;
            meters.watchers(change);
        }
    }

    private final class Registration implements V2Watch {
        final String path;
        final boolean recursive;
        final boolean stream;
        final long since;
        final V2Watcher watcher;

        Registration(String path, boolean recursive, boolean stream, long since, V2Watcher watcher) {
            this.path = path;
            this.recursive = recursive;
            this.stream = stream;
            this.since = since;
            this.watcher = watcher;
        }

        @Override
        public void cancel() {
            remove(this);
        }
    }
}
