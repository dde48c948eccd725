package dev.quoin.server.membership;

import dev.quoin.api.server.CompatibilityLevel;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A member's etcd version, or a cluster version. */
public record Version(int major, int minor, int patch) implements Comparable<Version> {

    /** The cluster version of a new cluster until all members have reported theirs. Every etcd 3 accepts it. */
    public static final Version LOWEST = new Version(3, 0, 0);

    private static final Pattern FORM = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})\\.(\\d{1,4})(?:[-+].*)?");
    private static final Comparator<Version> ORDER = Comparator.comparingInt(Version::major)
            .thenComparingInt(Version::minor)
            .thenComparingInt(Version::patch);

    /** Reads {@code 3.4.23}; a suffix after the three numbers is ignored. */
    public static Optional<Version> parse(String text) {
        Matcher matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        return Optional.of(new Version(
                Integer.parseInt(matcher.group(1)),
                Integer.parseInt(matcher.group(2)),
                Integer.parseInt(matcher.group(3))));
    }

    /** The cluster version of a level. */
    public static Version of(CompatibilityLevel level) {
        return parse(level.clusterVersion()).orElseThrow();
    }

    /** This version with patch 0, the form of a cluster version. */
    public Version cluster() {
        return new Version(major, minor, 0);
    }

    /** The cluster version of the next minor release. */
    public Version nextMinor() {
        return new Version(major, minor + 1, 0);
    }

    /**
     * Whether a downgrade to this version lowers the cluster version after the members have restarted, not before. That is so
     * for 3.4: a running etcd 3.5 exits when the cluster version drops.
     */
    public boolean loweredLast() {
        return minor < 5;
    }

    /** Major and minor, such as {@code 3.5}. */
    public String series() {
        return major + "." + minor;
    }

    public boolean below(Version other) {
        return compareTo(other) < 0;
    }

    @Override
    public int compareTo(Version other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return major + "." + minor + "." + patch;
    }
}
