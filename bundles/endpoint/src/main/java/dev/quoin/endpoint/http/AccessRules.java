package dev.quoin.endpoint.http;

import io.netty.handler.codec.http.HttpHeaders;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The settings {@code --cors} and {@code --host-whitelist}.
 *
 * @param origins web origins that get CORS headers; {@code *} or none for all
 * @param hosts host names that a plain-text request may name, against DNS rebinding; {@code *} or none for all
 */
public record AccessRules(Set<String> origins, Set<String> hosts) {
    private static final String METHODS = "POST, GET, OPTIONS, PUT, DELETE";
    private static final String HEADERS = "accept, content-type, authorization";

    /** Rules that allow every origin and host. */
    public static AccessRules open() {
        return new AccessRules(Set.of(), Set.of());
    }

    boolean admitsHost(String hostHeader) {
        return isOpen(hosts) || hosts.contains(withoutPort(hostHeader));
    }

    /** The response body for a request whose Host header is not allowed. */
    static String refusal(String hostHeader) {
        return "The Host header \"" + withoutPort(hostHeader) + "\" is not allowed over plain HTTP. This protects"
                + " against DNS rebinding (CVE-2018-5702).\n"
                + "Use TLS, or add this host to --host-whitelist.\n";
    }

    void addHeaders(HttpHeaders headers, @Nullable String origin) {
        String allowed = isOpen(origins) ? "*" : origin;
        if (allowed != null && (isOpen(origins) || origins.contains(allowed))) {
            headers.add("Access-Control-Allow-Methods", METHODS);
            headers.add("Access-Control-Allow-Origin", allowed);
            headers.add("Access-Control-Allow-Headers", HEADERS);
        }
    }

    private static boolean isOpen(Set<String> names) {
        return names.isEmpty() || names.contains("*");
    }

    private static String withoutPort(String host) {
        int bracket = host.lastIndexOf(']');
        int colon = host.indexOf(':', Math.max(bracket, 0));
        String name = colon < 0 ? host : host.substring(0, colon);
        return name.startsWith("[") && name.endsWith("]") ? name.substring(1, name.length() - 1) : name;
    }
}
