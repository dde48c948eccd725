package dev.quoin.api.server;

import dev.quoin.api.release.Releases;
import java.util.Optional;

/**
 * The etcd version that a member announces, and whose defaults and formats it uses. The constants are ordered from
 * oldest to newest.
 */
public enum CompatibilityLevel {
    V3_4("3.4", Releases.V3_4),
    V3_5("3.5", Releases.V3_5),
    V3_6("3.6", Releases.V3_6),
    V3_7("3.7", Releases.V3_7);

    private final String minor;
    private final String announced;

    CompatibilityLevel(String minor, String announced) {
        this.minor = minor;
        this.announced = announced;
    }

    /** Returns the level of a version such as {@code 3.4} or {@code 3.4.23}, or empty if no level matches it. */
    public static Optional<CompatibilityLevel> of(String version) {
        for (CompatibilityLevel level : values()) {
            if (version.equals(level.minor) || version.startsWith(level.minor + ".")) {
                return Optional.of(level);
            }
        }
        return Optional.empty();
    }

    /** Returns the major and minor version, such as {@code 3.4}. */
    public String minor() {
        return minor;
    }

    /** Returns the full version announced in {@code /version}, in peer headers and by {@code --version}. */
    public String announced() {
        return announced;
    }

    /** Returns the cluster version of a new cluster at this level, such as {@code 3.4.0}. */
    public String clusterVersion() {
        return minor + ".0";
    }

    /** Returns whether this level is the same as the given level or newer. */
    public boolean atLeast(CompatibilityLevel other) {
        return compareTo(other) >= 0;
    }
}
