package dev.quoin.junit;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;

/** The delays of a cluster's members, by their peer URLs. Thread-safe. */
final class Delays {
    private final Map<String, Long> nanos = new ConcurrentHashMap<>();

    void set(URI peerUrl, Duration roundTrip) {
        nanos.put(peerUrl.toString(), roundTrip.toNanos());
    }

    /** Maps another member's peer URL to the nanoseconds that a round trip from this member currently takes. */
    ToLongFunction<String> from(URI peerUrl) {
        String own = peerUrl.toString();
        return other -> Math.max(nanos.getOrDefault(own, 0L), nanos.getOrDefault(other, 0L));
    }
}
