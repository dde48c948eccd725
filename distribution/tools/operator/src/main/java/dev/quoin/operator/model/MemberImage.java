package dev.quoin.operator.model;

import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The image that a member runs, and the etcd version that it behaves as.
 *
 * @param reference the container's image
 * @param version for the status and events: {@code spec.version} if it is one of etcd, else the image's tag or digest; without a
 *     leading {@code v}
 * @param level a minor version of etcd such as {@code 3.5}, or {@link #NO_LEVEL}
 */
public record MemberImage(String reference, String version, String level) {
    /** The level is left to the member: Quoin takes that of its data or its cluster. */
    public static final String NO_LEVEL = "none";

    private static final Pattern ETCD_VERSION = Pattern.compile("3\\.(\\d{1,4})(\\..*)?");

    /** The level that a version of etcd 3 stands for. Any other version, such as Quoin's own, has {@link #NO_LEVEL}. */
    public static String levelOf(String version) {
        OptionalInt minor = minorOf(version);
        return minor.isPresent() ? "3." + minor.getAsInt() : NO_LEVEL;
    }

    /** The 6 of 3.6 or 3.6.0; empty for what is no version of etcd 3. */
    public static OptionalInt minorOf(String version) {
        Matcher matcher = ETCD_VERSION.matcher(version);
        return matcher.matches() ? OptionalInt.of(Integer.parseInt(matcher.group(1))) : OptionalInt.empty();
    }

    /** Whether Quoin has this level. */
    public static boolean isQuoinLevel(String level) {
        return level.matches("3\\.[3-7]");
    }

    /** Whether the level is older than Quoin's oldest, 3.3. */
    public boolean predatesQuoinLevels() {
        return level.matches("3\\.[0-2]");
    }
}
