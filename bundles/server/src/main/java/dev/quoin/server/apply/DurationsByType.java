package dev.quoin.server.apply;

import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.quoin.api.metrics.Histogram;
import dev.quoin.api.metrics.Meters;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

/** A family of latency histograms, labelled by the type of a request and by whether it succeeded. Any thread. */
public final class DurationsByType {

    private final BiFunction<String, String, Histogram> factory;
    private final Map<String, Histogram> successes = new ConcurrentHashMap<>();
    private final Map<String, Histogram> failures = new ConcurrentHashMap<>();

    private DurationsByType(BiFunction<String, String, Histogram> factory) {
        this.factory = factory;
    }

    /** From a request's arrival to its outcome. */
    public static DurationsByType requests(Meters meters) {
        return new DurationsByType((type, success) -> meters.histogram(
                "etcd_server_request_duration_seconds",
                "Latency of requests, by type.",
                Meters.exponential(0.001, 2, 14),
                "success",
                success,
                "type",
                type));
    }

    static DurationsByType applies(Meters meters) {
        return new DurationsByType((type, success) -> meters.histogram(
                "etcd_server_apply_duration_seconds",
                "Time taken to apply an entry, by operation.",
                Meters.exponential(0.0001, 2, 20),
                "op",
                type,
                "success",
                success,
                "version",
                "v3"));
    }

    static DurationsByType ranges(Meters meters) {
        return new DurationsByType((type, success) -> meters.histogram(
                "etcd_server_range_duration_seconds",
                "Latency of range requests.",
                Meters.exponential(0.0001, 2, 20),
                "success",
                success));
    }

    public void observe(InternalRaftRequest request, boolean success, long nanos) {
        observe(type(request), success, nanos);
    }

    void observe(String type, boolean success, long nanos) {
        Map<String, Histogram> known = success ? successes : failures;
        Histogram histogram = known.get(type);
        if (histogram == null) {
            histogram = factory.apply(type, Boolean.toString(success));
            known.put(type, histogram);
        }
        histogram.observeNanos(nanos);
    }

    /** The name of the request's field in camel case, such as {@code LeaseGrant}. The frequent ones need no reflection. */
    private static String type(InternalRaftRequest request) {
        if (request.hasPut()) {
            return "Put";
        } else if (request.hasTxn()) {
            return "Txn";
        } else if (request.hasDeleteRange()) {
            return "DeleteRange";
        }
        for (FieldDescriptor field : request.getAllFields().keySet()) {
            if (field.getNumber() != InternalRaftRequest.HEADER_FIELD_NUMBER
                    && field.getNumber() != InternalRaftRequest.ID_FIELD_NUMBER) {
                String name = field.getJsonName();
                return name.substring(0, 1).toUpperCase(Locale.ROOT) + name.substring(1);
            }
        }
        return "Unknown";
    }
}
