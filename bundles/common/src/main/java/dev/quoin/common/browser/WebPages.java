package dev.quoin.common.browser;

import dev.quoin.gocompat.net.IpAddresses;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The web pages that may use an HTTP port: those that the port itself has served, and those that are named. A request that no page
 * can have made always passes.
 *
 * <p>The rule rests on what a page cannot change, by the Fetch standard. It does not ask which product has sent a request.
 *
 * <ul>
 *   <li>A browser sends {@code Origin} with every WebSocket, every method but GET and HEAD, and every request whose answer a page of
 *       another origin could read.
 *   <li>It sends {@code Sec-Fetch-*} only to {@code https} URLs and to loopback, and a page cannot add them. So the name in such a
 *       request has not been rebound, even if a proxy has ended TLS.
 *   <li>It adds {@code Accept-Language} to every request, and {@code Pragma} to a WebSocket's. A page cannot remove them.
 *   <li>After DNS rebinding, a page's requests have its own origin. Only {@code Host} gives its GET away, unless a proxy replaces that.
 * </ul>
 *
 * @param origins the origins of other pages that may use the port, or {@code *}
 * @param hosts the names, beside IP addresses and {@code localhost}, under which a browser may use the port without TLS, or {@code *}.
 *     The names in {@code origins} are added.
 */
public record WebPages(Set<String> origins, Set<String> hosts) {
    /** Admits no page of another origin, and no host name. */
    public static final WebPages NONE = new WebPages(Set.of(), Set.of());

    /** The headers without which no request but a WebSocket's is refused. */
    public static final Set<String> MARKS = Set.of("origin", "sec-fetch-site", "accept-language");

    private static final String ALL = "*";
    private static final int SHOWN_CHARS_MAX = 255;

    /** These return no keys. Any other path may, including a plugin's, and the metrics name prefixes and users. */
    private static final Pattern PROBES =
            Pattern.compile("/(?:version|(?:proxy/)?health|(?:livez|readyz)(?:/[a-z_-]*)?)(?:\\?.*)?");

    /** A page can send most of these too, so their values prove nothing. */
    private static final List<String> PROXY_HEADERS =
            List.of("forwarded", "via", "x-forwarded-for", "x-forwarded-host", "x-forwarded-proto", "x-real-ip");

    /** The headers of a request. */
    @FunctionalInterface
    public interface Headers {
        @Nullable
        String get(String lowerCaseName);

        private String text(String name) {
            String value = get(name);
            return value == null ? "" : value;
        }

        private boolean has(String name) {
            return get(name) != null;
        }
    }

    /**
     * The head of a request.
     *
     * @param target the path and the query, as they were sent
     * @param protocol such as {@code HTTP/1.1}
     * @param secure whether it came over TLS
     */
    public record Request(String method, String target, String protocol, Headers headers, boolean secure) {
        /** No browser speaks HTTP/1.0, which nginx does. */
        private boolean isProxied() {
            return protocol.equals("HTTP/1.0") || PROXY_HEADERS.stream().anyMatch(headers::has);
        }

        private boolean mayReadKeys() {
            return (method.equals("GET") || method.equals("HEAD"))
                    && !PROBES.matcher(target).matches();
        }
    }

    /** What is wrong with a request. */
    public enum Cause {
        /** It comes from a page of another origin. */
        ORIGIN,
        /** Its host name may have been rebound. */
        NAME,
        /** A proxy may have replaced its host name. */
        PROXY
    }

    /**
     * Why a request is refused, with status 403.
     *
     * @param sent the {@code Origin} for {@link Cause#ORIGIN}, which may be empty, and otherwise the {@code Host}; for messages
     */
    public record Refusal(Cause cause, String sent) {
        public Refusal {
            sent = sent.substring(0, Math.min(sent.length(), SHOWN_CHARS_MAX));
        }

        public String text() {
            String programs = " A program must send no Origin, and either Sec-Fetch-Mode or no Accept-Language.";
            return switch (cause) {
                case ORIGIN -> "A web page of another origin may not use this port.";
                case NAME ->
                    "Without TLS, a browser may not use this port under the name \"" + hostName(sent)
                            + "\", which any web page could have pointed here." + programs
                            + " In a browser, use the IP address.";
                case PROXY ->
                    "Without TLS, a browser may not read this through a proxy, which can hide that a web page has"
                            + " pointed its own name here." + programs + " In a browser, use https, or no proxy.";
            };
        }
    }

    public WebPages {
        origins = origins.stream().map(WebPages::canonical).collect(Collectors.toUnmodifiableSet());
        hosts = Stream.concat(
                        hosts.stream().map(host -> host.toLowerCase(Locale.ROOT)),
                        origins.stream()
                                .filter(origin -> origin.contains("://"))
                                .map(WebPages::hostName))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns empty if the request may pass. */
    public Optional<Refusal> refusal(Request request) {
        Headers headers = request.headers();
        String origin = headers.text("origin");
        if (origins.contains(ALL) || (!origin.isEmpty() && names(origin))) {
            return Optional.empty();
        }
        if (isForeign(request)) {
            return Optional.of(new Refusal(Cause.ORIGIN, origin));
        }
        if (headers.has("sec-fetch-site") || hosts.contains(ALL) || !mayBeOfPage(headers)) {
            return Optional.empty();
        }
        if (origin.isEmpty() && !request.mayReadKeys()) {
            return Optional.empty();
        }
        String host = headers.text("host");
        // An Origin that has come this far confirms the Host.
        if (origin.isEmpty() && request.isProxied() && !names("http://" + host)) {
            return Optional.of(new Refusal(Cause.PROXY, host));
        }
        return request.secure() || isOwnName(hostName(host))
                ? Optional.empty()
                : Optional.of(new Refusal(Cause.NAME, host));
    }

    /** Whether an origin is named. A browser leaves out the default port, which etcd's {@code --cors} demands. */
    public boolean names(String origin) {
        return origins.contains(ALL) || origins.contains(canonical(origin));
    }

    /** Returns false if, by the Fetch standard, no page can have made a request with these headers. */
    public static boolean mayBeOfPage(Headers request) {
        if (request.has("sec-fetch-site")) {
            return true;
        }
        if (!request.has("origin")) {
            // A browser sends the mode only with the site, and a WebSocket's key only with the origin.
            return request.has("accept-language")
                    && !request.has("sec-fetch-mode")
                    && !request.has("sec-websocket-key");
        }
        // Libraries for WebSockets send an Origin too.
        return !request.has("sec-websocket-key") || request.has("accept-language") || request.has("pragma");
    }

    /** Returns the name or address in a {@code Host} header or a URL, without port and brackets. */
    public static String hostName(String hostOrUrl) {
        int scheme = hostOrUrl.indexOf("://");
        String host = scheme < 0 ? hostOrUrl : hostOrUrl.substring(scheme + 3);
        int colon = host.indexOf(':', Math.max(host.lastIndexOf(']'), 0));
        String name = colon < 0 ? host : host.substring(0, colon);
        return name.startsWith("[") && name.endsWith("]") ? name.substring(1, name.length() - 1) : name;
    }

    private static boolean isForeign(Request request) {
        Headers headers = request.headers();
        String origin = headers.text("origin");
        String site = headers.text("sec-fetch-site");
        if (site.isEmpty()) {
            String host = headers.text("host");
            return !origin.isEmpty()
                    && !isOrigin(origin, "https", host)
                    && (request.secure() || !isOrigin(origin, "http", host));
        }
        // The answer to a link opens in a window of its own, where the linking page cannot read it.
        boolean link = origin.isEmpty() && headers.text("sec-fetch-dest").equals("document");
        return !site.equals("same-origin") && !site.equals("none") && !link;
    }

    /** Whether no stranger controls where the name leads. */
    private boolean isOwnName(String written) {
        String name = written.toLowerCase(Locale.ROOT);
        return name.equals("localhost") || IpAddresses.parse(name) != null || hosts.contains(name);
    }

    private static boolean isOrigin(String origin, String scheme, String host) {
        return canonical(origin).equals(canonical(scheme + "://" + host));
    }

    private static String canonical(String origin) {
        String lower = origin.toLowerCase(Locale.ROOT);
        String port = lower.startsWith("https:") ? ":443" : ":80";
        return lower.endsWith(port) ? lower.substring(0, lower.length() - port.length()) : lower;
    }
}
