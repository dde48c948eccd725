package dev.quoin.calls;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The services or HTTP paths whose provider has unregistered and may return, each with the reason. Holds at most one
 * entry for each name that was ever served. Thread-safe.
 */
public final class AbsentServices {
    private final Map<String, Supplier<String>> reasons = new ConcurrentHashMap<>();
    private final Supplier<String> commonReason;

    /** @param commonReason applies to every name while it is not empty, as when a whole bundle is missing */
    public AbsentServices(Supplier<String> commonReason) {
        this.commonReason = commonReason;
    }

    /** Records that a name's provider has gone. It may return for as long as {@code reason} is not empty. */
    public void add(String name, Supplier<String> reason) {
        reasons.put(name, reason);
    }

    /** Records that these names are served again. */
    public void removeAll(Collection<String> names) {
        reasons.keySet().removeAll(names);
    }

    /** Why a name is temporarily unavailable; empty if no provider is expected to return. */
    public String reason(String name) {
        String known = commonReason.get();
        return known.isEmpty() ? reasons.getOrDefault(name, () -> "").get() : known;
    }
}
