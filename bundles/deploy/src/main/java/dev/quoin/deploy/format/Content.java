package dev.quoin.deploy.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a deployment makes the members run.
 *
 * @param configurations the properties of each PID
 * @param requiredFilters the names of the bundles whose request filters must be active
 * @param engine the storage engine, or the empty string if each member keeps its own
 */
public record Content(
        List<Artifact> bundles,
        Map<String, Map<String, Setting>> configurations,
        List<String> requiredFilters,
        String engine) {
    public static final Content EMPTY = new Content(List.of(), Map.of(), List.of(), "");
    static final String NAME = "[\\w-][\\w.-]{0,199}";
    private static final int BUNDLES_MAX = 256;
    private static final int BYTES_MAX = 96 << 10;

    /** Returns whether this has anything besides an engine, which clients do not notice. */
    public boolean hasPlugins() {
        return !bundles.isEmpty() || !configurations.isEmpty() || !requiredFilters.isEmpty();
    }

    public List<String> bundleNames() {
        return bundles.stream().map(Artifact::name).toList();
    }

    public Content withBundles(List<Artifact> others) {
        return new Content(others, configurations, requiredFilters, engine);
    }

    public Content withEngine(String other) {
        return new Content(bundles, configurations, requiredFilters, other);
    }

    /** Checks the names and the limits. */
    public void validate() throws DeployException {
        if (bundles.size() > BUNDLES_MAX || Json.write(this).getBytes(UTF_8).length > BYTES_MAX) {
            throw new DeployException("a deployment is limited to " + BUNDLES_MAX + " bundles and " + (BYTES_MAX >> 10)
                    + " KiB; keep large values in files on the members");
        }
        Set<String> names = new HashSet<>();
        for (Artifact bundle : bundles) {
            bundle.validate();
            if (!names.add(bundle.name())) {
                throw new DeployException("two of the jars are the bundle " + bundle.name() + "; keep one of them");
            }
        }
        for (String name : requiredFilters) {
            if (!name.matches(NAME)) {
                throw new DeployException("the required filter \"" + name + "\" is not the symbolic name of a bundle;"
                        + " give the Bundle-SymbolicName of the filter's jar");
            }
        }
        if (!engine.isEmpty() && !engine.matches(NAME)) {
            throw new DeployException(
                    "\"" + engine + "\" is not the name of a storage engine; 'quoin backend list' shows the names");
        }
        for (Map.Entry<String, Map<String, Setting>> configuration : configurations.entrySet()) {
            validateConfiguration(configuration.getKey(), configuration.getValue());
        }
    }

    private static void validateConfiguration(String pid, Map<String, Setting> properties) throws DeployException {
        if (!pid.matches("[\\w.$-]{1,200}(~" + NAME + ")?")) {
            throw new DeployException("the configuration name \"" + pid + "\" is neither a PID nor FACTORY~NAME;"
                    + " write a name such as com.example.web or com.example.pool~orders");
        } else if (pid.matches("dev\\.quoin\\.(member|endpoint|log|proxy|deploy|encryption)([.~].*)?")) {
            throw new DeployException(
                    "the configuration " + pid + " cannot be deployed; set it with each member's flags");
        } else if (properties.values().stream()
                .anyMatch(value ->
                        value.kind() != Setting.Kind.LIST && value.values().size() != 1)) {
            throw new DeployException("a property of the configuration " + pid + " does not have exactly one value");
        }
    }
}
