package dev.quoin.server.membership;

import dev.quoin.api.release.Releases;
import dev.quoin.api.server.CompatibilityLevel;
import java.util.Arrays;
import java.util.Optional;

/**
 * The etcd release that a member announces: one for each value of {@code --compatibility-level}.
 *
 * <p>3.3 has no {@link CompatibilityLevel} of its own, because a new constant would break programs that switch over that
 * exported enum. It answers in the formats of 3.4.
 */
public enum EtcdRelease {
    V3_3(Releases.V3_3, CompatibilityLevel.V3_4),
    V3_4(CompatibilityLevel.V3_4),
    V3_5(CompatibilityLevel.V3_5),
    V3_6(CompatibilityLevel.V3_6),
    V3_7(CompatibilityLevel.V3_7);

    @SuppressWarnings("ImmutableEnumChecker") // a record of numbers
    private final Version announced;

    private final CompatibilityLevel level;

    EtcdRelease(CompatibilityLevel level) {
        this(level.announced(), level);
    }

    EtcdRelease(String announced, CompatibilityLevel level) {
        this.announced = Version.parse(announced).orElseThrow();
        this.level = level;
    }

    /** The release of a level such as {@code 3.4}, or of a version such as {@code 3.4.0}. */
    public static Optional<EtcdRelease> of(String version) {
        return Arrays.stream(values())
                .filter(release -> (version + ".").startsWith(release.version().series() + "."))
                .findFirst();
    }

    public static EtcdRelease of(CompatibilityLevel level) {
        return of(level.minor()).orElseThrow();
    }

    /** The highest level that this release of Quoin has. */
    public static EtcdRelease newest() {
        return values()[values().length - 1];
    }

    /** The full version, such as 3.4.23. */
    public Version version() {
        return announced;
    }

    /** The level whose formats and defaults apply. */
    public CompatibilityLevel level() {
        return level;
    }
}
