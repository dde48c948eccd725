package dev.quoin.endpoint.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/**
 * Compares the DNS names of a peer's certificate with the address that it connects from, as etcd's {@code isHostInDNS}.
 *
 * <p>The pattern {@code *.example.com} matches all reverse names that end in {@code .example.com}.
 */
final class HostNames {
    private HostNames() {}

    /** Whether a pattern matches any reverse name of the address, or resolves to it. Blocks on DNS. */
    static boolean anyBelongsTo(
            List<String> patterns, InetAddress address, ReverseNames reverse, BooleanSupplier abandoned) {
        if (!abandoned.getAsBoolean() && reverse.of(address).stream().anyMatch(name -> matches(patterns, name))) {
            return true;
        }
        for (String pattern : patterns) {
            if (!pattern.startsWith("*.") && !abandoned.getAsBoolean() && resolvesTo(pattern, address)) {
                return true;
            }
        }
        // The system's resolver may have further sources, such as LDAP or mDNS.
        return !abandoned.getAsBoolean() && matches(patterns, address.getCanonicalHostName());
    }

    private static boolean matches(List<String> patterns, String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        return patterns.stream()
                .map(pattern -> pattern.toLowerCase(Locale.ROOT))
                .anyMatch(pattern ->
                        pattern.startsWith("*.") ? lower.endsWith(pattern.substring(1)) : lower.equals(pattern));
    }

    private static boolean resolvesTo(String host, InetAddress address) {
        try {
            return List.of(InetAddress.getAllByName(host)).contains(address);
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
