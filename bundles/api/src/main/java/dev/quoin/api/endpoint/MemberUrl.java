package dev.quoin.api.endpoint;

import java.net.URISyntaxException;
import java.util.Locale;

/**
 * A URL at which a member listens for clients or for other members.
 *
 * @param scheme {@code http}, {@code https}, {@code unix} or {@code unixs}
 * @param place {@code host:port}, or the path of the socket
 */
public record MemberUrl(String scheme, String place) {

    private static final int PORT_MAX = 65_535;

    /**
     * Parses a URL, ignoring any path after the port.
     *
     * @throws URISyntaxException if the scheme is unsupported, the host is missing, or the port is not a number from 0
     *     to 65535
     */
    public static MemberUrl parse(String text) throws URISyntaxException {
        int colon = text.indexOf("://");
        String scheme = colon < 0 ? "" : text.substring(0, colon).toLowerCase(Locale.ROOT);
        String rest = colon < 0 ? "" : text.substring(colon + 3);
        switch (scheme) {
            case "http", "https" -> {
                int slash = rest.indexOf('/');
                MemberUrl url = new MemberUrl(scheme, slash < 0 ? rest : rest.substring(0, slash));
                if (!url.namesAHost()) {
                    throw new URISyntaxException(text, "URL address does not have the form \"host:port\"");
                }
                return url;
            }
            case "unix", "unixs" -> {
                return new MemberUrl(scheme, rest);
            }
            default -> throw new URISyntaxException(text, "URL scheme must be http, https, unix, or unixs");
        }
    }

    /** Returns whether the scheme uses TLS, as {@code https} and {@code unixs} do. */
    public boolean secure() {
        return scheme.equals("https") || scheme.equals("unixs");
    }

    /** Returns whether this URL names a Unix domain socket. */
    public boolean isFile() {
        return scheme.startsWith("unix");
    }

    /**
     * Returns the host, without the brackets of an IPv6 address. For a Unix domain socket it returns the path up to the
     * first colon, which is the name that certificates are verified against.
     */
    public String host() {
        int end = isFile() ? place.indexOf(':') : portColon();
        String host = end < 0 ? place : place.substring(0, end);
        return bracketed(host) ? host.substring(1, host.length() - 1) : host;
    }

    /** Returns the port, or -1 if none is given. */
    public int port() {
        int colon = isFile() ? -1 : portColon();
        return colon < 0 ? -1 : Integer.parseInt(place.substring(colon + 1));
    }

    /** Where the port begins: at the last colon, unless that one stands inside an IPv6 address. */
    private int portColon() {
        int colon = place.lastIndexOf(':');
        return colon > place.lastIndexOf(']') ? colon : -1;
    }

    private boolean namesAHost() {
        int colon = portColon();
        String host = colon < 0 ? place : place.substring(0, colon);
        boolean address = bracketed(host) ? host.length() > 2 : !host.isEmpty() && noneOf(host, ":[]@?# ");
        return address && (colon < 0 || isPort(place.substring(colon + 1)));
    }

    private static boolean bracketed(String host) {
        return host.startsWith("[") && host.endsWith("]");
    }

    private static boolean noneOf(String text, String characters) {
        return text.chars().noneMatch(c -> characters.indexOf(c) >= 0);
    }

    private static boolean isPort(String text) {
        return !text.isEmpty()
                && text.length() <= 5
                && text.chars().allMatch(c -> c >= '0' && c <= '9')
                && Integer.parseInt(text) <= PORT_MAX;
    }

    @Override
    public String toString() {
        return scheme + "://" + place;
    }
}
