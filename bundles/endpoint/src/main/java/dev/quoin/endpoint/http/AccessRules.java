package dev.quoin.endpoint.http;

import dev.quoin.common.browser.WebPages;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.AsciiString;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What {@code --cors} and {@code --host-whitelist} mean for one kind of listener.
 *
 * @param pages the web pages that may use it
 * @param onlyHosts the only host names that any request without TLS may name; {@code *} or none for all
 * @param cors whether it answers preflight requests and sends the headers of CORS
 */
public record AccessRules(WebPages pages, Set<String> onlyHosts, boolean cors) {
    /** No web page has business with a peer port, whatever the flags say. */
    public static final AccessRules PEERS = new AccessRules(WebPages.NONE, Set.of(), false);

    /** A browser lets only a page of the same origin send this header, because {@link #HEADERS} does not allow it to others. */
    private static final String SAME_ORIGIN = "quoin-same-origin";

    /**
     * The console's files are the same for everybody, and a page cannot add a header to the requests for them. They load under any
     * name, so that the page can show why its calls are refused.
     */
    private static final Pattern CONSOLE_FILE =
            Pattern.compile("/console(?:/|/(?:[a-z]+/)?[A-Za-z0-9.]+\\.(?:html|js|css|svg))?(?:\\?.*)?");

    private static final Pattern ORIGIN_OF_URL = Pattern.compile("https?://([^/]+)");

    private static final AsciiString ALLOW_METHODS = new AsciiString("Access-Control-Allow-Methods");
    private static final AsciiString ALLOW_ORIGIN = new AsciiString("Access-Control-Allow-Origin");
    private static final AsciiString ALLOW_HEADERS = new AsciiString("Access-Control-Allow-Headers");
    private static final AsciiString METHODS = new AsciiString("POST, GET, OPTIONS, PUT, DELETE");
    private static final AsciiString HEADERS = new AsciiString("accept, content-type, authorization");

    /** The rules of a client port. A browser may also use the host names of the member's {@code advertised} URLs. */
    public static AccessRules clients(
            Collection<String> origins, Collection<String> hosts, Collection<String> advertised) {
        Set<String> names = new HashSet<>(hosts);
        advertised.forEach(url -> names.add(WebPages.hostName(url)));
        return new AccessRules(new WebPages(Set.copyOf(origins), names), Set.copyOf(hosts), true);
    }

    /** The rules of a metrics port beside this client port. As in etcd, it has no CORS, and programs may use any name. */
    public AccessRules forMetrics() {
        return new AccessRules(new WebPages(Set.of(), pages.hosts()), Set.of(), false);
    }

    /**
     * Returns empty if the request is no web page's, or that of a page which may use this port.
     *
     * <p>A reverse proxy replaces {@code Host} by default, and without TLS a browser does not say that a request is for its page's own
     * origin. If the page proves that instead, {@code Origin} has the name under which the browser uses the port, and must pass too. A GET
     * has that name in {@code Referer}, where a page can put no other origin than its own.
     */
    Optional<WebPages.Refusal> pageRefusal(RequestHead head, boolean secure) {
        HttpRequest request = head.message();
        Optional<WebPages.Refusal> refusal = refusal(request, head, secure);
        if (!cors || refusal.isEmpty() || head.get("sec-fetch-site") != null) {
            return refusal;
        }
        if (request.method().equals(HttpMethod.GET)
                && CONSOLE_FILE.matcher(request.uri()).matches()) {
            return Optional.empty();
        }
        HttpHeaders headers = request.headers();
        Matcher page = ORIGIN_OF_URL.matcher(headers.get("origin", headers.get("referer", "")));
        if (!headers.contains(SAME_ORIGIN) || !page.lookingAt()) {
            return refusal;
        }
        WebPages.Headers asSent = name -> switch (name) {
            case "origin" -> page.group();
            case "host" -> page.group(1);
            default -> head.get(name);
        };
        return refusal(request, asSent, secure);
    }

    private Optional<WebPages.Refusal> refusal(HttpRequest request, WebPages.Headers headers, boolean secure) {
        return pages.refusal(new WebPages.Request(
                request.method().name(),
                request.uri(),
                request.protocolVersion().text(),
                headers,
                secure));
    }

    boolean admitsHost(String hostHeader) {
        return onlyHosts.isEmpty() || onlyHosts.contains("*") || onlyHosts.contains(WebPages.hostName(hostHeader));
    }

    /** The response body for a request whose Host header is not allowed. */
    static String refusal(String hostHeader) {
        return "The Host header \"" + WebPages.hostName(hostHeader) + "\" is not allowed over plain HTTP. This protects"
                + " against DNS rebinding (CVE-2018-5702).\n"
                + "Use TLS, or add this host to --host-whitelist.\n";
    }

    /**
     * The response body for a request of a web page that is not allowed. It does not advise {@code --host-whitelist}, whose first entry
     * would lock out every program that uses another name.
     */
    String refusal(WebPages.Refusal refusal) {
        String advice =
                switch (refusal.cause()) {
                    case ORIGIN -> cors ? " To allow it, add its origin to --cors, as SCHEME://HOST:PORT." : "";
                    case NAME ->
                        equals(PEERS) ? "" : " Or, if the name is yours, add " + origin(refusal.sent()) + " to --cors.";
                    case PROXY ->
                        cors
                                ? " Or have the proxy pass on the Host header with its port, and add the proxy's origin to"
                                        + " --cors, as http://HOST:PORT."
                                : "";
                };
        return refusal.text() + advice + "\n";
    }

    /** As {@code --cors} takes it: with a port. */
    private static String origin(String host) {
        return "http://" + host + (host.contains(":") ? "" : ":80");
    }

    void addHeaders(HttpHeaders response, RequestHead request) {
        String origin = request.get("origin");
        boolean all = pages.origins().contains("*");
        boolean browser = WebPages.mayBeOfPage(request);
        if (browser && !all && origin == null) {
            // Without TLS, a foreign page's image or script looks like a user's own request. The browser withholds it.
            response.add("Cross-Origin-Resource-Policy", "same-origin");
        }
        // A program gets the headers that etcd sends by default, which allow it nothing.
        if (cors && (all || (pages.origins().isEmpty() && !browser))) {
            allow(response, "*");
        } else if (origin != null && pages.names(origin)) {
            allow(response, origin);
        }
    }

    private static void allow(HttpHeaders response, String origin) {
        response.add(ALLOW_METHODS, METHODS);
        response.add(ALLOW_ORIGIN, origin);
        response.add(ALLOW_HEADERS, HEADERS);
    }
}
