package dev.quoin.v2store;

import dev.quoin.api.metrics.Counter;
import dev.quoin.api.metrics.Meters;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** The metrics of this process's trees. Any thread. */
final class TreeMeters {

    static final String GET = "get";
    static final String GET_RECURSIVE = "getRecursive";

    private static final List<String> WRITES =
            List.of("create", "set", "update", "delete", "compareAndSwap", "compareAndDelete");

    private final Meters meters;
    private final Map<String, Counter> actions = new HashMap<>();
    private final AtomicLong watchers = new AtomicLong();
    private final Counter watchRequests;
    private final Counter expired;

    TreeMeters(Meters meters) {
        this.meters = meters;
        for (String read : List.of(GET, GET_RECURSIVE)) {
            actions.put(read, counter("reads_total", "Reads of the v2 tree by this member.", read));
        }
        for (String write : WRITES) {
            actions.put(write, counter("writes_total", "Writes to the v2 tree, by action.", write));
        }
        expired = meters.counter("etcd_debugging_store_expires_total", "Nodes of the v2 tree that expired.");
        watchRequests = meters.counter("etcd_debugging_store_watch_requests_total", "Requests to watch the v2 tree.");
        meters.gauge("etcd_debugging_store_watchers", "Active watchers of the v2 tree.", watchers::get);
    }

    void count(String action) {
        Counter counter = actions.get(action);
        if (counter != null) {
            counter.increment();
        }
    }

    void expired() {
        expired.increment();
    }

    void watchRequested() {
        watchRequests.increment();
    }

    void watchers(int change) {
        watchers.addAndGet(change);
    }

    private Counter counter(String name, String help, String action) {
        return meters.counter("etcd_debugging_store_" + name, help, "action", action);
    }
}
