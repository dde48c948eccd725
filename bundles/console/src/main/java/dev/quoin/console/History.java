package dev.quoin.console;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The latest points of the charts. A point maps a series to its value, and lacks those that are unknown. Any thread. */
final class History {

    static final int INTERVAL_SECONDS = 5;
    static final int POINTS_MAX = 180;

    private static final String CALLS = "grpc_server_started_total";
    private static final String COMMITS = "etcd_server_proposals_committed_total";
    private static final String REQUESTS = "etcd_server_request_duration_seconds";
    private static final String FSYNCS = "etcd_disk_wal_fsync_duration_seconds";
    private static final String JVM_MEMORY = "jvm_memory_used_bytes";
    private static final String RESIDENT = "process_resident_memory_bytes";
    private static final String WATCHERS = "etcd_debugging_mvcc_watcher_total";
    private static final String SIZE = "etcd_mvcc_db_total_size_in_bytes";
    private static final String SIZE_IN_USE = "etcd_mvcc_db_total_size_in_use_in_bytes";
    private static final Set<String> NAMES = Set.of(
            CALLS,
            COMMITS,
            REQUESTS + "_bucket",
            REQUESTS + "_sum",
            FSYNCS + "_bucket",
            FSYNCS + "_sum",
            JVM_MEMORY,
            RESIDENT,
            WATCHERS,
            SIZE,
            SIZE_IN_USE);

    private final Deque<Map<String, Double>> points = new ArrayDeque<>();
    private Scrape previous = new Scrape("", NAMES);
    private long previousMillis;

    /** Adds the point of a page of {@code /metrics}. An empty page leaves a gap. */
    synchronized void add(long millis, String page) {
        Scrape scrape = new Scrape(page, NAMES);
        double seconds = (millis - previousMillis) / 1000.0;
        Map<String, Double> point = new HashMap<>();
        put(point, "time", millis / 1000.0);
        put(point, "calls", rate(scrape, CALLS, seconds));
        put(point, "commits", rate(scrape, COMMITS, seconds));
        putLatency(point, "request", scrape, REQUESTS);
        putLatency(point, "fsync", scrape, FSYNCS);
        put(point, "heap", scrape.value(JVM_MEMORY, "area", "heap"));
        put(point, "resident", scrape.total(RESIDENT));
        put(point, "watchers", scrape.total(WATCHERS));
        put(point, "size", scrape.total(SIZE));
        put(point, "sizeInUse", scrape.total(SIZE_IN_USE));
        if (points.size() == POINTS_MAX) {
            points.removeFirst();
        }
        points.addLast(Map.copyOf(point));
        previous = scrape;
        previousMillis = millis;
    }

    /** The oldest first. */
    synchronized List<Map<String, Double>> points() {
        return List.copyOf(points);
    }

    synchronized void clear() {
        points.clear();
        previous = new Scrape("", NAMES);
    }

    /** Null if the counter is new, or has started again. */
    private @Nullable Double rate(Scrape scrape, String counter, double seconds) {
        Double before = previous.total(counter);
        Double after = scrape.total(counter);
        return before == null || after == null || after < before ? null : (after - before) / seconds;
    }

    /** The mean and the 99th percentile of what was observed since the previous point, in milliseconds. */
    private void putLatency(Map<String, Double> point, String series, Scrape scrape, String histogram) {
        Double sumBefore = previous.total(histogram + "_sum");
        NavigableMap<Double, Double> added = scrape.buckets(histogram);
        previous.buckets(histogram).forEach((bound, count) -> added.merge(bound, -count, Double::sum));
        double count = added.getOrDefault(Double.POSITIVE_INFINITY, 0.0);
        if (sumBefore != null && count > 0) {
            double sum = Objects.requireNonNullElse(scrape.total(histogram + "_sum"), 0.0) - sumBefore;
            put(point, series + "Mean", 1000 * sum / count);
            put(point, series + "P99", 1000 * valueAtRank(added, 0.99 * count));
        }
    }

    /** As Prometheus' {@code histogram_quantile}: linear within a bucket, and at most the highest finite bound. */
    private static double valueAtRank(NavigableMap<Double, Double> cumulative, double rank) {
        double lower = 0;
        double below = 0;
        for (var bucket : cumulative.headMap(Double.POSITIVE_INFINITY, false).entrySet()) {
            if (bucket.getValue() >= rank) {
                return lower + (bucket.getKey() - lower) * (rank - below) / (bucket.getValue() - below);
            }
            lower = bucket.getKey();
            below = bucket.getValue();
        }
        return lower;
    }

    private static void put(Map<String, Double> point, String series, @Nullable Double value) {
        if (value != null && Double.isFinite(value) && value >= 0) {
            point.put(series, value);
        }
    }
}
