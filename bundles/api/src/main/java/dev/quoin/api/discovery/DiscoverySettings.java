package dev.quoin.api.discovery;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/**
 * The values of {@code --discovery} and of the flags that begin with {@code --discovery-}.
 *
 * @param flags the values by flag name, without leading dashes; lists are comma-separated, and durations are in
 *     milliseconds
 */
public record DiscoverySettings(Map<String, String> flags) {

    /** Creates settings from a copy of the given map. */
    public DiscoverySettings {
        flags = Map.copyOf(flags);
    }

    /** Takes the discovery flags from a component's properties. */
    public static DiscoverySettings of(Map<String, ?> properties) {
        Map<String, String> flags = new HashMap<>();
        properties.forEach((name, value) -> {
            if (name.equals("discovery") || name.startsWith("discovery-")) {
                flags.put(name, value instanceof String[] list ? String.join(",", list) : String.valueOf(value));
            }
        });
        return new DiscoverySettings(flags);
    }

    /** Returns the value of a flag; empty if it is not set. */
    public String get(String flag) {
        return flags.getOrDefault(flag, "");
    }

    /** Returns whether members register with a v2 or v3 discovery service. */
    public boolean usesService() {
        return !get("discovery").isEmpty() || !get("discovery-endpoints").isEmpty();
    }

    /** Returns whether members are found through DNS: {@code --discovery-srv} is set, and no discovery service is. */
    public boolean usesDns() {
        return !usesService() && !get("discovery-srv").isEmpty();
    }

    /**
     * Returns the token from which member IDs are derived: the v2 discovery URL or the v3 discovery token if a
     * discovery service is used, and otherwise the given value of {@code --initial-cluster-token}.
     */
    public String clusterToken(String initialClusterToken) {
        if (!usesService()) {
            return initialClusterToken;
        }
        return get("discovery").isEmpty() ? get("discovery-token") : get("discovery");
    }

    /** Returns the names of the flags without their values, which may include a password. */
    @Override
    public String toString() {
        return "DiscoverySettings" + new TreeSet<>(flags.keySet());
    }
}
