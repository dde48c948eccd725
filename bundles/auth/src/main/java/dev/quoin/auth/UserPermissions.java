package dev.quoin.auth;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * A bounded cache of the merged permissions of users with many roles. A put with a lease checks every key of the lease, and would
 * otherwise look through all roles for each of them. A user's roles are merged only once its checks have cost as much as merging
 * does, so that users who displace each other are served little slower than without the cache. It is thread-safe.
 */
final class UserPermissions {
    /** Looking through fewer roles is cheap enough. */
    private static final int ROLES_MIN = 4;

    private static final int RANGE_BYTES = 64;
    private static final int USER_BYTES = 256;

    private final long bytesMax;
    private final Function<String, List<KeyPermissions>> rolesOf;
    private final Map<String, List<KeyPermissions>> merged = new ConcurrentHashMap<>();

    /** The number of roles that were looked through for each user. This object guards it and {@link #bytes}. */
    private final Map<String, Long> lookups = new HashMap<>();

    private long bytes;

    UserPermissions(long bytesMax, Function<String, List<KeyPermissions>> rolesOf) {
        this.bytesMax = bytesMax;
        this.rolesOf = rolesOf;
    }

    /** Returns permissions that together cover what the user's roles do. */
    List<KeyPermissions> of(String user) {
        List<KeyPermissions> known = merged.get(user);
        if (known != null) {
            return known;
        }
        List<KeyPermissions> roles = rolesOf.apply(user);
        if (roles.size() >= ROLES_MIN) {
            lookedThrough(user, roles);
        }
        return roles;
    }

    private synchronized void lookedThrough(String user, List<KeyPermissions> roles) {
        long ranges = roles.stream().mapToLong(KeyPermissions::rangeCount).sum();
        if (ranges * RANGE_BYTES > bytesMax || merged.containsKey(user)) {
            return;
        }
        if (!lookups.containsKey(user)) {
            reserve(USER_BYTES + 2L * user.length());
        }
        if (lookups.merge(user, (long) roles.size(), Long::sum) > 4 * ranges) {
            reserve(ranges * RANGE_BYTES);
            merged.put(user, List.of(KeyPermissions.union(roles)));
        }
    }

    private void reserve(long wanted) {
        if (bytes + wanted > bytesMax) {
            merged.clear();
            lookups.clear();
            bytes = 0;
        }
        bytes += wanted;
    }
}
