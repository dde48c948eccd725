package dev.quoin.endpoint.http;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.metrics.Meters;
import dev.quoin.calls.AbsentServices;
import dev.quoin.calls.CallScope;
import dev.quoin.calls.ReadinessGate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Maps HTTP paths to handlers, which come and go during lookups (copy on write). If two handlers have the same path,
 * the one with the higher ranking serves, and with equal rankings the one added first.
 */
public final class PathTable {
    /** A handler, and the scope of its requests. */
    record Entry(HttpHandler handler, CallScope scope, List<String> paths, Set<String> listeners, int ranking) {
        List<String> names() {
            return listeners.stream()
                    .flatMap(listener -> paths.stream().map(path -> listener + path))
                    .toList();
        }
    }

    private final List<Entry> entries = new ArrayList<>();
    /** Listener to path to handler; replaced, never changed. */
    private volatile Map<String, Map<String, Entry>> table = Map.of();

    /** Keyed by the listener's name followed by the path. */
    private final AbsentServices absent;

    private final ReadinessGate gate;

    public PathTable(ReadinessGate gate) {
        this.gate = gate;
        this.absent = new AbsentServices(gate::absenceReason);
    }

    ReadinessGate gate() {
        return gate;
    }

    /** Adds a handler for paths (one that ends with {@code /} covers all below it) on some listeners. */
    public void add(HttpHandler handler, CallScope scope, List<String> paths, Set<String> listeners) {
        add(handler, scope, paths, listeners, 0);
    }

    /** The same, with the ranking of the handler's service. */
    public synchronized void add(
            HttpHandler handler, CallScope scope, List<String> paths, Set<String> listeners, int ranking) {
        entries.add(new Entry(handler, scope, List.copyOf(paths), Set.copyOf(listeners), ranking));
        entries.sort(Comparator.comparingInt(Entry::ranking).reversed());
        rebuild();
    }

    /**
     * Removes a handler from all its paths.
     *
     * @param absence supplies the reason why the handler is unavailable, or the empty string if it will not return
     */
    public synchronized void remove(HttpHandler handler, Supplier<String> absence) {
        for (Entry entry : entries) {
            if (entry.handler == handler) {
                entry.names().forEach(name -> absent.add(name, absence));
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

    /** Why a path is temporarily unavailable; empty if no handler is expected to return for it. */
    String absence(String listener, String path) {
        String reason = "";
        for (String covering = path; reason.isEmpty() && !covering.isEmpty(); covering = above(covering)) {
            reason = absent.reason(listener + covering);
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

    /** The parent of a path: {@code /a/b} gives {@code /a/}, that gives {@code /}, and that gives the empty string. */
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
        // Must come last: a lookup that finds neither a handler nor a reason for its absence reads the table again.
        entries.forEach(entry -> absent.removeAll(entry.names()));
    }
}
