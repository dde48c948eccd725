package dev.quoin.v2;

import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.Member;
import org.jspecify.annotations.Nullable;

/**
 * How the v2 API is served.
 *
 * @param enabled {@code true}, {@code false}, or empty for the level's default
 * @param v3Prefix where the keys are kept in the v3 key space; empty to keep them in the v2 tree
 * @param quotaBytes size of the tree at which writes are refused
 * @param certificateNames whether a client certificate's common name identifies a user
 */
record V2Settings(String enabled, String v3Prefix, long quotaBytes, boolean certificateNames) {

    /** Every snapshot holds the whole tree in one protobuf message. */
    private static final long DEFAULT_QUOTA_BYTES = 1L << 30;

    static V2Settings of(V2Config config) {
        long quota = config.v2$_$quota$_$bytes();
        return new V2Settings(
                config.enable$_$v2(),
                config.experimental$_$enable$_$v2v3(),
                quota > 0 ? quota : DEFAULT_QUOTA_BYTES,
                config.client$_$cert$_$auth());
    }

    /** Whether the API is on; etcd 3.6 has none. */
    boolean serves(@Nullable Member member) {
        if (member == null) {
            return Boolean.parseBoolean(enabled);
        }
        return !member.level().atLeast(CompatibilityLevel.V3_6)
                && (enabled.isEmpty() ? member.announcedVersion().startsWith("3.3.") : Boolean.parseBoolean(enabled));
    }
}
