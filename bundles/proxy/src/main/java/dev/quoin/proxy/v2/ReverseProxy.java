package dev.quoin.proxy.v2;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.metrics.Meters;
import dev.quoin.proxy.http.HttpBackends;
import java.util.List;
import java.util.Map;

/**
 * Answers what the proxy answers itself, and forwards the rest.
 *
 * <p>A request waits for the memory budget, and gets status 429 if there is no room even to wait.
 */
final class ReverseProxy implements HttpHandler {
    private static final String CONFIG_PATH = "/v2/config/local/proxy";
    /** The connection to the member, which a waiting client keeps for itself. The endpoint has charged the request. */
    private static final int CONNECTION_BYTES = 4 << 10;

    private final HttpBackends members;
    private final Director director;
    private final boolean readOnly;
    private final V2ProxyMeters meters;

    ReverseProxy(HttpBackends members, Director director, boolean readOnly, Meters meters) {
        this.members = members;
        this.director = director;
        this.readOnly = readOnly;
        this.meters = new V2ProxyMeters(meters);
    }

    @Override
    public void handle(HttpRequest request, HttpResponder responder) {
        boolean get = request.method().equals("GET");
        List<MemberUrl> available = director.available();
        if (readOnly && !get) {
            responder.respond(501, Map.of(), new byte[0]);
        } else if (request.path().equals(CONFIG_PATH) && get) {
            List<String> urls = available.stream().map(MemberUrl::toString).toList();
            responder.respond(200, "text/plain; charset=utf-8", ClusterFile.json("endpoints", urls) + "\n");
        } else if (request.path().equals(CONFIG_PATH)) {
            responder.respond(
                    405,
                    Map.of(
                            "Allow",
                            "GET",
                            "Content-Type",
                            "text/plain; charset=utf-8",
                            "X-Content-Type-Options",
                            "nosniff"),
                    "Method Not Allowed\n".getBytes(UTF_8));
        } else {
            forward(request, responder, available);
        }
    }

    @Override
    public boolean isEssential(HttpRequest head) {
        return head.method().equals("DELETE");
    }

    @Override
    public void refuse(HttpRequest head, HttpResponder responder, String reason) {
        meters.dropped(head.method(), "too_many_requests");
        Forwarding.error(responder, 429, "too many requests");
    }

    private void forward(HttpRequest request, HttpResponder responder, List<MemberUrl> available) {
        meters.received(request.method());
        Charge memory = responder.memory().child(Forwarding.waits(request) ? Charge.Kind.LASTING : Charge.Kind.REQUEST);
        if (Forwarding.waits(request)) {
            // Events are charged only while the client has not read them.
            memory.classify(Charge.Work.SLOW_WATCH);
        }
        if (available.isEmpty()) {
            meters.dropped(request.method(), "zero_endpoints");
            Forwarding.error(responder, 503, "zero endpoints currently available");
        } else if (!memory.tryExtend(CONNECTION_BYTES)) {
            refuse(request, responder, memory.refusal(0));
        } else {
            new Forwarding(request, responder, available, members, director, meters).start();
        }
    }
}
