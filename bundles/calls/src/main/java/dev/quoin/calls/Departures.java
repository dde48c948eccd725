package dev.quoin.calls;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Names that nobody answers for any longer, and why somebody may again. No more than there ever were. Any thread. */
public final class Departures {
    private final Map<String, Supplier<String>> reasons = new ConcurrentHashMap<>();
    private final Supplier<String> ofAnybody;

    /** While {@code reason} is not empty, whoever is not there may come. */
    public Departures(Supplier<String> reason) {
        ofAnybody = reason;
    }

    /** From now on nobody answers for a name; somebody may again while {@code reason} is not empty. */
    public void left(String name, Supplier<String> reason) {
        reasons.put(name, reason);
    }

    /** Somebody answers for these names. */
    public void present(Collection<String> names) {
        reasons.keySet().removeAll(names);
    }

    /** Why to ask for a name again; empty where that is no use. */
    public String reason(String name) {
        String known = ofAnybody.get();
        return known.isEmpty() ? reasons.getOrDefault(name, () -> "").get() : known;
    }
}
