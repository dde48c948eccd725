package dev.quoin.endpoint.http;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpUpload;
import dev.quoin.api.endpoint.StreamingHttpHandler;
import dev.quoin.api.memory.Charge;
import dev.quoin.calls.CallScope;
import dev.quoin.calls.CallScopes;
import dev.quoin.calls.ReadinessGate;
import dev.quoin.common.browser.WebPages;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.endpoint.connection.Limit;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.HttpMethod;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes one request past the {@link AccessRules} to its handler. Confined to the connection's event loop. */
final class Router {
    private static final Logger LOG = LoggerFactory.getLogger(Router.class);
    private static final int LOGGED_HOST_LENGTH_MAX = 255;

    /** These paths never wait at the gate, even while their handler is being replaced. */
    private static final List<String> PROBES = List.of("/health", "/livez", "/readyz");

    private final HttpSite site;
    private final Transport transport;
    private final RequestHead head;
    private final HttpExchange exchange;
    private final Predicate<CallScope> enter;
    private final @Nullable HttpRequest parsed;

    /**
     * @param parsed from {@link #parse}
     * @param enter adds the request to its handler's scope, and returns false if that is closed
     */
    Router(
            HttpSite site,
            Transport transport,
            RequestHead head,
            @Nullable HttpRequest parsed,
            HttpExchange exchange,
            Predicate<CallScope> enter) {
        this.parsed = parsed;
        this.enter = enter;
        this.site = site;
        this.transport = transport;
        this.head = head;
        this.exchange = exchange;
    }

    /** The request without its body; null if it is malformed. */
    static @Nullable HttpRequest parse(HttpSite site, Transport transport, RequestHead head) {
        RemoteSide remote = transport.remote();
        try {
            return head.message().decoderResult().isFailure()
                    ? null
                    : RequestParser.head(head, site.listener(), remote.address(), remote.commonName());
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Whether the request may use the budget's reserve: it is a probe, or {@link HttpHandler#isEssential} holds. */
    static boolean isEssential(HttpSite site, @Nullable HttpRequest request) {
        PathTable.Entry entry = request == null ? null : site.paths().find(site.listener(), request.path());
        return SafeCaller.call(
                () -> request != null
                        && (isProbe(request)
                                || (entry != null && entry.handler().isEssential(request))),
                e -> {
                    LOG.debug("an HTTP handler failed", e);
                    return false;
                });
    }

    /** The type of work that a request is admitted as. Its handler may correct that with {@link Charge#classify}. */
    static Charge.Work work(@Nullable HttpRequest request) {
        // The JSON gateway takes its reads by POST.
        boolean reads = request == null
                || request.method().equals("GET")
                || request.method().equals("HEAD")
                || request.path().endsWith("/kv/range");
        return reads ? Charge.Work.READ : Charge.Work.WRITE;
    }

    /** Returns false, after answering, if the request is malformed or its host or web page is not allowed. */
    boolean admit() {
        if (head.message().decoderResult().cause() instanceof TooLongFrameException) {
            site.limits().meters().refused(Limit.HEADER_SIZE);
            exchange.fail(431, "431 Request Header Fields Too Large");
            return false;
        }
        if (head.message().decoderResult().isFailure()) {
            exchange.fail(400, "400 Bad Request");
            return false;
        }
        AccessRules access = site.access();
        String host = Objects.requireNonNullElse(head.get("host"), "");
        if (transport.session() == null && !access.admitsHost(host)) {
            String shown = host.substring(0, Math.min(host.length(), LOGGED_HOST_LENGTH_MAX));
            LOG.atWarn().addKeyValue("host", shown).log("rejecting HTTP request to prevent DNS rebinding attacks");
            exchange.withoutCors();
            exchange.fail(421, AccessRules.refusal(shown));
            return false;
        }
        WebPages.Refusal page =
                access.pageRefusal(head, transport.session() != null).orElse(null);
        if (page != null) {
            LOG.atWarn()
                    .addKeyValue("listener", site.listener())
                    .addKeyValue(page.cause() == WebPages.Cause.ORIGIN ? "origin" : "host", page.sent())
                    .log("rejecting HTTP request of a web page");
            exchange.withoutCors();
            exchange.fail(403, access.refusal(page));
            return false;
        }
        if (parsed == null) {
            exchange.fail(400, "400 Bad Request\n");
        }
        return parsed != null;
    }

    /** Refuses the request for lack of memory, in its handler's error format. */
    void refuse(String reason) {
        HttpRequest request = parsed;
        PathTable.Entry entry = request == null ? null : site.paths().find(site.listener(), request.path());
        if (waits()) {
            exchange.fail(503, ReadinessGate.FULL + "\n");
        } else if (request == null || entry == null) {
            exchange.fail(429, reason + "\n");
        } else if (!exchange.answered()) {
            SafeCaller.run(() -> entry.handler().refuse(request, exchange, reason), e -> failed(request, e));
        }
    }

    /** Whether the request has to wait: for the member, or for a handler or its service that is being replaced. */
    boolean waits() {
        HttpRequest request = parsed;
        if (request == null || !site.listener().equals("client") || isPreflight()) {
            return false;
        }
        ReadinessGate gate = site.paths().gate();
        if (!gate.closed() && !gate.replacing()) {
            return false;
        }
        PathTable.Entry entry = site.paths().find(site.listener(), request.path());
        if (entry == null) {
            return gate.replacing() && !isProbe(request);
        }
        return SafeCaller.call(
                () -> {
                    HttpHandler handler = entry.handler();
                    return (gate.closed() && handler.waitsForMember(request))
                            || (gate.replacing() && handler.lacksService());
                },
                e -> {
                    failed(request, e);
                    return false;
                });
    }

    /** Begins the request if its handler takes the body in parts; else null. */
    @Nullable
    HttpUpload beginUpload() {
        HttpRequest request = parsed;
        if (request == null || isPreflight()) {
            return null;
        }
        PathTable.Entry entry = site.paths().find(site.listener(), request.path());
        if (entry == null
                || !(entry.handler() instanceof StreamingHttpHandler handler)
                || !CleanPath.of(request.path()).equals(request.path())) {
            return null;
        }
        return SafeCaller.call(
                () -> handler.streams(request) && enter.test(entry.scope()) ? handler.begin(request, exchange) : null,
                e -> {
                    failed(request, e);
                    return null;
                });
    }

    /** Hands the whole request to its handler. */
    void dispatch(byte[] body) {
        HttpRequest request = parsed;
        if (request == null) {
            return;
        }
        String clean = CleanPath.of(request.path());
        if (isPreflight()) {
            exchange.respond(200, Map.of(), new byte[0]);
        } else if (!clean.equals(request.path())) {
            redirect(CleanPath.location(clean, head.message().uri()));
        } else {
            handle(RequestParser.withBody(request, body));
        }
    }

    private static boolean isProbe(HttpRequest request) {
        return isProbe(request.path());
    }

    private static boolean isProbe(String target) {
        for (String probe : PROBES) {
            if (target.startsWith(probe)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a request that is not parsed yet reads a health page. */
    static boolean isProbe(io.netty.handler.codec.http.HttpRequest head) {
        return (head.method().equals(HttpMethod.GET) || head.method().equals(HttpMethod.HEAD)) && isProbe(head.uri());
    }

    private boolean isPreflight() {
        return site.access().cors() && head.message().method().equals(HttpMethod.OPTIONS);
    }

    private void handle(HttpRequest request) {
        PathTable paths = site.paths();
        PathTable.Entry entry = paths.find(site.listener(), request.path());
        String reason = entry == null ? paths.absence(site.listener(), request.path()) : "";
        if (entry == null && reason.isEmpty()) {
            // It may have been registered between the two look-ups.
            entry = paths.find(site.listener(), request.path());
        }
        if (entry != null && !enter.test(entry.scope())) {
            exchange.abort();
        } else if (entry != null) {
            HttpHandler handler = entry.handler();
            entry.scope().calling();
            try {
                SafeCaller.run(() -> handler.handle(request, exchange), e -> failed(request, e));
            } finally {
                entry.scope().returned();
            }
        } else if (reason.isEmpty() && paths.find(site.listener(), request.path() + "/") != null) {
            // As Go's ServeMux does for a subtree that is named without its slash.
            redirect(CleanPath.location(request.path() + "/", head.message().uri()));
        } else if (reason.isEmpty()) {
            exchange.fail(404, "404 page not found\n");
        } else if (reason.equals(CallScopes.STOPPING) && !isProbe(request)) {
            // Clients try another member after a broken connection, but may take a response as final.
            exchange.abort();
        } else {
            exchange.fail(503, "this path is temporarily unavailable: " + reason + "\n");
        }
    }

    private void failed(HttpRequest request, Throwable cause) {
        PathTable.Entry entry = site.paths().find(site.listener(), request.path());
        if (entry != null) {
            entry.scope().counter().failed(cause);
        }
        LOG.atError().addKeyValue("path", request.path()).setCause(cause).log("an HTTP handler failed");
        exchange.fail(500, "");
    }

    private void redirect(String location) {
        String link = location.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&#34;")
                .replace("'", "&#39;");
        String body = head.message().method().equals(HttpMethod.GET)
                ? "<a href=\"" + link + "\">Moved Permanently</a>.\n\n"
                : "";
        exchange.respond(
                301,
                Map.of("Location", location, "Content-Type", "text/html; charset=utf-8"),
                body.getBytes(StandardCharsets.UTF_8));
    }
}
