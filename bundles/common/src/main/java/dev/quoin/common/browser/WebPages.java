package dev.quoin.common.browser;

import dev.quoin.gocompat.net.IpAddresses;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The web pages that may use an HTTP port: those that the port itself has served, and those that are named. Requests of programs
 * other than browsers always pass.
 *
 * <p>The rule rests on what a page cannot change, by the Fetch standard:
 *
 * <ul>
 *   <li>A browser sends {@code Origin} with every WebSocket, every method but GET and HEAD, and every request whose answer a page of
 *       another origin could read.
 *   <li>It sends {@code Sec-Fetch-Site} only to {@code https} URLs and to loopback, so the name in such a request has not been rebound,
 *       even if a proxy has ended TLS.
 *   <li>After DNS rebinding, a page's requests have its own origin, and only {@code Host} gives them away.
 * </ul>
 *
 * @param origins the origins of other pages that may use the port, or {@code *}
 * @param hosts the names, beside IP addresses and {@code localhost}, under which a browser may use the port without TLS, or {@code *}
 */
public record WebPages(Set<String> origins, Set<String> hosts) {
    /** Admits no page of another origin, and no host name. */
    public static final WebPages NONE = new WebPages(Set.of(), Set.of());

    /** The headers without which a request counts as a program's. */
    public static final Set<String> MARKS = Set.of("origin", "sec-fetch-site", "user-agent", "accept-language");

    private static final String ALL = "*";
    private static final int SHOWN_CHARS_MAX = 255;

    /** The headers of a request. */
    @FunctionalInterface
    public interface Headers {
        @Nullable
        String get(String lowerCaseName);

        private String text(String name) {
            String value = get(name);
            return value == null ? "" : value;
        }
    }

    /**
     * Why a request is refused, with status 403.
     *
     * @param rebound whether the cause is the host name; otherwise it is the page's origin
     * @param name that host name or origin, for messages; empty if the browser did not send the origin
     */
    public record Refusal(boolean rebound, String name) {
        public String text() {
            return rebound
                    ? "Without TLS, a browser may not use this port under the name \"" + name
                            + "\", which any web page could have pointed here. Use the IP address."
                    : "A web page of another origin may not use this port.";
        }
    }

    public WebPages {
        origins = origins.stream().map(WebPages::canonical).collect(Collectors.toUnmodifiableSet());
        hosts = hosts.stream().map(host -> host.toLowerCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns empty if the request may pass. {@code secure} says whether it came over TLS. */
    public Optional<Refusal> refusal(Headers request, boolean secure) {
        String origin = request.text("origin");
        if (origins.contains(ALL) || (!origin.isEmpty() && names(origin))) {
            return Optional.empty();
        }
        String site = request.text("sec-fetch-site");
        String host = request.text("host");
        boolean own = site.isEmpty()
                ? origin.isEmpty() || isOrigin(origin, "https", host) || (!secure && isOrigin(origin, "http", host))
                : site.equals("same-origin") || site.equals("none") || (origin.isEmpty() && followsLink(request));
        if (!own) {
            return Optional.of(new Refusal(false, shown(origin)));
        }
        return !secure && site.isEmpty() && isFromBrowser(request) && !isOwnName(hostName(host))
                ? Optional.of(new Refusal(true, shown(hostName(host))))
                : Optional.empty();
    }

    /** Whether an origin is named. A browser leaves out the default port, which etcd's {@code --cors} demands. */
    public boolean names(String origin) {
        return origins.contains(ALL) || origins.contains(canonical(origin));
    }

    /** Whether a browser has sent the request. A program may pass for a browser, but no page can pass for a program. */
    public static boolean isFromBrowser(Headers request) {
        // Libraries for WebSockets send an Origin too. Those of a page are known by the headers below.
        if (request.get("sec-fetch-site") != null
                || (request.get("origin") != null && request.get("sec-websocket-key") == null)) {
            return true;
        }
        // PowerShell and several monitors call themselves Mozilla, but name no engine.
        String agent = request.text("user-agent");
        if (agent.contains("AppleWebKit/") || agent.contains("Gecko/")) {
            return true;
        }
        // Some browsers let a page replace User-Agent. It cannot remove the languages, change the encodings, or add
        // Sec-Fetch-Mode. The fetch of Node.js sends the last, and that of Deno other encodings.
        String encodings = request.text("accept-encoding");
        return request.get("accept-language") != null
                && request.get("sec-fetch-mode") == null
                && (encodings.contains("deflate") || encodings.contains("identity"));
    }

    /** Returns the name or address in a {@code Host} header or a URL, without port and brackets. */
    public static String hostName(String hostOrUrl) {
        int scheme = hostOrUrl.indexOf("://");
        String host = scheme < 0 ? hostOrUrl : hostOrUrl.substring(scheme + 3);
        int colon = host.indexOf(':', Math.max(host.lastIndexOf(']'), 0));
        String name = colon < 0 ? host : host.substring(0, colon);
        return name.startsWith("[") && name.endsWith("]") ? name.substring(1, name.length() - 1) : name;
    }

    /** The answer opens in a window of its own, where the linking page cannot read it. */
    private static boolean followsLink(Headers request) {
        return request.text("sec-fetch-dest").equals("document");
    }

    /** Whether no stranger controls where the name leads. */
    private boolean isOwnName(String written) {
        String name = written.toLowerCase(Locale.ROOT);
        return name.equals("localhost")
                || IpAddresses.parse(name) != null
                || hosts.contains(ALL)
                || hosts.contains(name)
                || origins.stream()
                        .anyMatch(origin ->
                                origin.contains("://") && hostName(origin).equals(name));
    }

    private static boolean isOrigin(String origin, String scheme, String host) {
        return canonical(origin).equals(canonical(scheme + "://" + host));
    }

    private static String canonical(String origin) {
        String lower = origin.toLowerCase(Locale.ROOT);
        String port = lower.startsWith("https:") ? ":443" : ":80";
        return lower.endsWith(port) ? lower.substring(0, lower.length() - port.length()) : lower;
    }

    private static String shown(String text) {
        return text.substring(0, Math.min(text.length(), SHOWN_CHARS_MAX));
    }
}
