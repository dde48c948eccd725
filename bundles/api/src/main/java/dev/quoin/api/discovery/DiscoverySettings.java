package dev.quoin.api.discovery;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/** etcd's {@code --discovery} flags, by name. Lists are comma-separated, and durations are in milliseconds. */
public record DiscoverySettings(Map<String, String> flags) {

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

    /** The value of a flag; empty if it is not set. */
    public String get(String flag) {
        return flags.getOrDefault(flag, "");
    }

    /** Whether members register with a v2 or v3 discovery service. */
    public boolean usesService() {
        return !get("discovery").isEmpty() || !get("discovery-endpoints").isEmpty();
    }

    public boolean usesDns() {
        return !usesService() && !get("discovery-srv").isEmpty();
    }

    /** The token that member IDs derive from. A discovery service replaces {@code --initial-cluster-token}. */
    public String clusterToken(String initialClusterToken) {
        if (!usesService()) {
            return initialClusterToken;
        }
        return get("discovery").isEmpty() ? get("discovery-token") : get("discovery");
    }

    /** Names only: the values include a password. */
    @Override
    public String toString() {
        return "DiscoverySettings" + new TreeSet<>(flags.keySet());
    }
}
