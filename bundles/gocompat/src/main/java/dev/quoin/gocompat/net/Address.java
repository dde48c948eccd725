package dev.quoin.gocompat.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.quoin.os.SystemFiles;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An address to dial. {@link java.net.URI} knows no host in much that Go dials, such as {@code shop_etcd_1:2379}.
 *
 * @param scheme {@code http}, {@code https}, {@code unix} or {@code unixs}
 * @param host a name, an IP address without brackets, or the path of a socket
 * @param port -1 where none is given
 */
public record Address(String scheme, String host, int port) {
    private static final int PORT_MAX = 65_535;
    private static final Pattern HOST_PORT =
            Pattern.compile("(?:\\[([^\\[\\]\\s]+)]|([^:\\[\\]\\s]*))(?::([\\w+-]*))?");

    /**
     * Reads a URL or {@code host:port}. A user, a path and a query are passed over. The port may be the name of a service, and
     * an empty host is this machine.
     *
     * @param defaultScheme for an address without one; empty if it must have one
     */
    public static Address parse(String given, String defaultScheme) throws URISyntaxException {
        String text = given.strip();
        int schemeEnd = text.indexOf("://");
        if (schemeEnd < 0 && (text.startsWith("unix:") || text.startsWith("unixs:"))) {
            int colon = text.indexOf(':');
            return new Address(text.substring(0, colon), text.substring(colon + 1), -1);
        }
        String scheme =
                schemeEnd < 0 ? defaultScheme : text.substring(0, schemeEnd).toLowerCase(Locale.ROOT);
        String rest = text.substring(schemeEnd < 0 ? 0 : schemeEnd + "://".length());
        if (scheme.equals("unix") || scheme.equals("unixs")) {
            return new Address(scheme, rest, -1);
        }
        if (!scheme.equals("http") && !scheme.equals("https")) {
            throw new URISyntaxException(given, "the scheme must be http, https, unix or unixs");
        }
        String authority = rest.split("[/?#]", 2)[0];
        Matcher parts = HOST_PORT.matcher(authority.substring(authority.lastIndexOf('@') + 1));
        if (!parts.matches() || parts.group().isEmpty()) {
            throw new URISyntaxException(given, "expected host:port, with an IPv6 address in brackets");
        }
        String host = parts.group(1) == null ? parts.group(2) : parts.group(1);
        return new Address(
                scheme,
                host.isEmpty() ? "127.0.0.1" : schemeEnd < 0 ? host : host.replace("%25", "%"),
                parts.group(3) == null || parts.group(3).isEmpty() ? -1 : port(parts.group(3), given));
    }

    private static int port(String text, String address) throws URISyntaxException {
        String digits = text.matches("\\+?\\d+") ? text : servicePort(text);
        if (digits.isEmpty()) {
            throw new URISyntaxException(address, "the port is not a number");
        }
        if (!digits.matches("\\+?0*\\d{1,5}") || Integer.parseInt(digits) > PORT_MAX) {
            throw new URISyntaxException(address, "the port is out of range");
        }
        return Integer.parseInt(digits);
    }

    /** Empty for an unknown name. */
    private static String servicePort(String name) {
        try (Stream<String> lines = Files.lines(SystemFiles.etc("services"), ISO_8859_1)) {
            return lines.map(line -> List.of(line.split("#", 2)[0].strip().split("\\s+", -1)))
                    .filter(fields -> fields.size() > 1 && fields.get(1).matches("\\d+/tcp"))
                    .filter(fields -> fields.contains(name.toLowerCase(Locale.ROOT)))
                    .map(fields -> fields.get(1).replace("/tcp", ""))
                    .findFirst()
                    .orElse("");
        } catch (IOException e) {
            return "";
        }
    }

    public boolean secure() {
        return scheme.endsWith("s");
    }

    public boolean isSocketFile() {
        return scheme.startsWith("unix");
    }

    /** The same with a port: its own, or else this one. */
    public Address withDefaultPort(int fallback) {
        return port >= 0 || isSocketFile() ? this : new Address(scheme, host, fallback);
    }

    /** The same with a port: its own, or else its scheme's. */
    public Address withPort() {
        return withDefaultPort(secure() ? 443 : 80);
    }

    /** {@code host:port}, or the path of the socket. */
    public String authority() {
        return (host.contains(":") && !isSocketFile() ? "[" + host + "]" : host) + (port < 0 ? "" : ":" + port);
    }

    @Override
    public String toString() {
        return scheme + "://" + authority();
    }
}
