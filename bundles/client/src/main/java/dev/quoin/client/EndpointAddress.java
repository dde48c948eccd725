package dev.quoin.client;

import java.util.Locale;

/** A parsed endpoint. For a Unix socket, {@code host} is its path and {@code port} is {@link #UNIX}. */
record EndpointAddress(String host, int port, boolean secure) {
    static final int UNIX = -1;
    private static final int PORT_MAX = 65_535;

    static EndpointAddress parse(String endpoint, boolean secureByDefault) {
        if (endpoint.startsWith("unix:") || endpoint.startsWith("unixs:")) {
            String path = endpoint.substring(endpoint.indexOf(':') + 1);
            return new EndpointAddress(
                    path.startsWith("//") ? path.substring(2) : path, UNIX, endpoint.charAt(4) == 's');
        }
        int schemeEnd = endpoint.indexOf("://");
        boolean secure =
                switch (schemeEnd < 0 ? "" : endpoint.substring(0, schemeEnd).toLowerCase(Locale.ROOT)) {
                    case "" -> secureByDefault;
                    case "http" -> false;
                    case "https" -> true;
                    default -> throw malformed(endpoint, "the scheme must be http, https, unix or unixs");
                };
        String authority = endpoint.substring(schemeEnd < 0 ? 0 : schemeEnd + 3);
        if (authority.indexOf('/') >= 0) {
            authority = authority.substring(0, authority.indexOf('/'));
        }
        int colon = authority.lastIndexOf(':');
        if (colon <= authority.lastIndexOf(']')) {
            if (authority.isEmpty()) {
                throw malformed(endpoint, "expected host:port");
            }
            return new EndpointAddress(host(authority), secure || schemeEnd < 0 ? 443 : 80, secure);
        }
        try {
            int port = Integer.parseInt(authority.substring(colon + 1));
            if (port >= 0 && port <= PORT_MAX) {
                return new EndpointAddress(host(authority.substring(0, colon)), port, secure);
            }
        } catch (NumberFormatException e) {
            throw malformed(endpoint, "the port is not a number");
        }
        throw malformed(endpoint, "the port is out of range");
    }

    private static String host(String text) {
        if (text.isEmpty()) {
            return "127.0.0.1";
        }
        return text.startsWith("[") && text.endsWith("]") ? text.substring(1, text.length() - 1) : text;
    }

    private static IllegalArgumentException malformed(String endpoint, String reason) {
        return new IllegalArgumentException("invalid endpoint \"" + endpoint + "\": " + reason);
    }
}
