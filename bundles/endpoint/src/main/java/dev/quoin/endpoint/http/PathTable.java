package dev.quoin.endpoint.http;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.metrics.Meters;
import dev.quoin.calls.CallScope;
import dev.quoin.calls.Departures;
import dev.quoin.calls.ReadinessGate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Which handler answers which path. Handlers come and go while requests are looked up: each change makes a new map. Of two
 * handlers for one path the earlier one answers, and the later one when it has gone.
 */
public final class PathTable {
    /** A handler, and the scope of its requests. */
    record Entry(HttpHandler handler, CallScope scope, List<String> paths, Set<String> listeners) {
        List<String> names() {
            return listeners.stream()
                    .flatMap(listener -> paths.stream().map(path -> listener + path))
                    .toList();
        }
    }

    private final List<Entry> entries = new ArrayList<>();
    /** Listener to path to handler; replaced, never changed. */
    private volatile Map<String, Map<String, Entry>> table = Map.of();

    /** By listener and path. */
    private final Departures departures;

    private final ReadinessGate gate;

    public PathTable(ReadinessGate gate) {
        this.gate = gate;
        this.departures = new Departures(gate::absenceReason);
    }

    ReadinessGate gate() {
        return gate;
    }

    /** Adds a handler for paths (one that ends with {@code /} covers all below it) on some listeners. */
    public synchronized void add(HttpHandler handler, CallScope scope, List<String> paths, Set<String> listeners) {
        entries.add(new Entry(handler, scope, List.copyOf(paths), Set.copyOf(listeners)));
        rebuild();
    }

    /**
     * Takes a handler off all its paths.
     *
     * @param absence why the handler may be back, or the empty string
     */
    public synchronized void remove(HttpHandler handler, Supplier<String> absence) {
        for (Entry entry : entries) {
            if (entry.handler == handler) {
                entry.names().forEach(name -> departures.left(name, absence));
            }
        }
        entries.removeIf(entry -> entry.handler == handler);
        rebuild();
    }

    /** Publishes a gauge for each path that is served now. It stays, at 0, when its handler has gone. */
    public void observe(Meters meters) {
        table.forEach((listener, paths) -> paths.keySet()
                .forEach(path -> meters.gauge(
                        "quoin_http_route_served",
                        "Whether a handler serves an HTTP path on a listener.",
                        () -> table.getOrDefault(listener, Map.of()).containsKey(path) ? 1 : 0,
                        "listener",
                        listener,
                        "path",
                        path)));
    }

    /** Why somebody who is gone may answer for a path again; else empty. */
    String absence(String listener, String path) {
        String reason = "";
        for (String covering = path; reason.isEmpty() && !covering.isEmpty(); covering = above(covering)) {
            reason = departures.reason(listener + covering);
        }
        return reason;
    }

    /** The handler with the longest path that covers this one, or null. */
    @Nullable
    Entry find(String listener, String path) {
        Map<String, Entry> paths = table.getOrDefault(listener, Map.of());
        for (String covering = path; !covering.isEmpty(); covering = above(covering)) {
            Entry entry = paths.get(covering);
            if (entry != null) {
                return entry;
            }
        }
        return null;
    }

    /** The next longer part of the tree: {@code /a/b} is in {@code /a/}, that in {@code /}, and that in the empty string. */
    private static String above(String path) {
        return path.substring(0, path.lastIndexOf('/', path.length() - 2) + 1);
    }

    private void rebuild() {
        Map<String, Map<String, Entry>> next = new HashMap<>();
        for (Entry entry : entries) {
            for (String listener : entry.listeners) {
                Map<String, Entry> paths = next.computeIfAbsent(listener, key -> new HashMap<>());
                entry.paths.forEach(path -> paths.putIfAbsent(path, entry));
            }
        }
        table = next;
        // Last: who has found no handler, nor why there is none, looks for it again.
        entries.forEach(entry -> departures.present(entry.names()));
    }
}
