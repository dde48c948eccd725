package dev.quoin.gocompat.net;

import dev.quoin.gocompat.flags.FlagValueException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** URLs that members listen on and advertise, by etcd's rule: scheme and address only. Lists have each once, sorted. */
public final class EtcdUrls {
    private static final Set<String> SCHEMES = Set.of("http", "https", "unix", "unixs");
    private static final Pattern URL = Pattern.compile("([a-z]+)://([^/?#]*)([^?#]*)[^%]*", Pattern.DOTALL);

    /** What Go's {@code url.Parse} takes in a host or a user, but for escapes. */
    private static final String NAME = "[\\w.~!$&'()*+,;=\\P{ASCII}-]*";

    /** Perhaps a user, then a host and a port, which may be empty. An IPv6 address stands in brackets. */
    private static final Pattern ADDRESS =
            Pattern.compile("(?:" + NAME + "(?::" + NAME + ")?@)?(\\[[\\w:.]+(?:%25[\\w.-]+)?]|" + NAME + "):\\d*");

    private static final Pattern SOCKET_PATH = Pattern.compile(NAME + "(/[^%\\p{Cntrl}]*)?");

    private EtcdUrls() {}

    /** An empty text is an empty list. */
    public static List<String> list(String text) throws FlagValueException {
        return text.isEmpty() ? List.of() : parsed(text);
    }

    /** The same, or {@code *} alone. */
    public static List<String> origins(String text) throws FlagValueException {
        return text.equals("*") ? List.of(text) : list(text);
    }

    /** Origins as etcd 3.3 reads them: unchecked. */
    public static List<String> anyOrigins(String text) {
        Set<String> origins = new TreeSet<>();
        for (String origin : text.split(",", -1)) {
            origins.add(origin.strip());
        }
        origins.remove("");
        return new ArrayList<>(origins);
    }

    /** At least one URL. */
    public static List<String> parsed(String text) throws FlagValueException {
        Set<String> urls = new TreeSet<>();
        for (String element : text.split(",", -1)) {
            urls.add(one(element));
        }
        return new ArrayList<>(urls);
    }

    /** Without surrounding white space, and with its scheme in lower case. */
    public static String normalized(String text) {
        String url = text.strip();
        int scheme = Math.max(0, url.indexOf("://"));
        return url.substring(0, scheme).toLowerCase(Locale.ROOT) + url.substring(scheme);
    }

    /** One URL, {@link #normalized}. */
    public static String one(String text) throws FlagValueException {
        String url = normalized(text);
        Matcher parts = URL.matcher(url);
        if (!parts.matches() || !SCHEMES.contains(parts.group(1))) {
            throw new FlagValueException("URL scheme must be http, https, unix, or unixs: " + url);
        }
        if (parts.group(1).startsWith("unix")) {
            return url;
        }
        if (!ADDRESS.matcher(parts.group(2)).matches()) {
            throw new FlagValueException("URL address does not have the form \"host:port\": " + url);
        }
        if (!parts.group(3).isEmpty()) {
            throw new FlagValueException("URL must not contain a path: " + url);
        }
        return url;
    }

    /**
     * Whether a URL may go into the log as a peer's. An etcd member ends with a panic on one that it cannot parse.
     *
     * @param socketPaths whether a socket may be named by any path; older releases of etcd want {@code host:port}
     */
    public static boolean isPeerUrl(String text, boolean socketPaths) {
        Matcher parts = URL.matcher(normalized(text));
        if (!parts.matches()
                || !SCHEMES.contains(parts.group(1))
                || parts.group().chars().anyMatch(Character::isISOControl)) {
            return false;
        }
        return (ADDRESS.matcher(parts.group(2)).matches() && parts.group(3).isEmpty())
                || (socketPaths
                        && parts.group(1).startsWith("unix")
                        && SOCKET_PATH.matcher(parts.group(2) + parts.group(3)).matches());
    }

    /** The host of a checked URL, without brackets. */
    public static String host(String url) {
        Matcher address = ADDRESS.matcher(url.substring(url.indexOf("://") + "://".length()));
        return address.matches() ? address.group(1).replaceAll("[\\[\\]]", "") : "";
    }

    /** Returns whether the host of a checked URL is a loopback or wildcard address, which other machines cannot use. */
    public static boolean isLocal(String url) {
        return host(url).matches("localhost|127\\.[0-9.]+|0\\.0\\.0\\.0|::1?");
    }

    public static String scheme(String url) {
        return url.substring(0, url.indexOf(':'));
    }
}
