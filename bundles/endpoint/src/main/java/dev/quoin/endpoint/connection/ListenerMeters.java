package dev.quoin.endpoint.connection;

import dev.quoin.api.metrics.Counter;
import dev.quoin.api.metrics.Meters;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * Counts what one kind of listener refuses or spools. Thread-safe.
 *
 * @param meters supplies the current service, which may be replaced
 */
public record ListenerMeters(String listener, Supplier<Meters> meters) {
    static final ListenerMeters NONE = new ListenerMeters("", () -> Meters.NONE);

    /** Creates all counters, so that the first refusal shows as an increase. */
    public static void register(Meters meters) {
        for (String listener : List.of("client", "metrics", "peer")) {
            ListenerMeters each = new ListenerMeters(listener, () -> meters);
            each.spooled(0);
            for (Limit limit : Limit.values()) {
                each.refusals(limit).add(0);
            }
        }
    }

    public void refused(Limit limit) {
        refusals(limit).add(1);
    }

    void spooled(long bytes) {
        meters.get()
                .counter("quoin_listener_spooled_bytes_total", "Bytes of requests that waited for memory on disk.")
                .add(bytes);
    }

    private Counter refusals(Limit limit) {
        return meters.get()
                .counter(
                        "quoin_listener_refused_total",
                        "Connections and requests that were refused or ended at a limit.",
                        "limit",
                        limit.name().toLowerCase(Locale.ROOT),
                        "listener",
                        listener);
    }
}
