package dev.quoin.deploy.plan;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tells which running bundles read a configuration.
 *
 * @param pidsByBundle the PIDs and factory PIDs that each running bundle reads
 */
public record ConfigurationReaders(Map<String, Set<String>> pidsByBundle) {
    /** Returns the readers of a PID. Those of {@code FACTORY~NAME} are the readers of the factory. */
    public List<String> of(String pid) {
        String declared = pid.split("~", 2)[0];
        return pidsByBundle.entrySet().stream()
                .filter(bundle -> bundle.getValue().contains(declared))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the readers of any of these PIDs. */
    public List<String> ofAny(List<String> pids) {
        return pids.stream().flatMap(pid -> of(pid).stream()).toList();
    }
}
