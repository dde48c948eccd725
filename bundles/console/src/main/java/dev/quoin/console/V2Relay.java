package dev.quoin.console;

import dev.quoin.api.endpoint.HttpHandler;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.endpoint.WebSocket;
import dev.quoin.api.memory.Charge;
import dev.quoin.common.errors.SafeCaller;
import java.util.List;
import java.util.Map;

/**
 * Hands a request that the member has authorized to the handler of {@code /v2/keys}, and relays its answer. The v2 API then applies its
 * own users and limits too. It never sees the caller's token.
 */
final class V2Relay implements HttpResponder {

    /** The route, under which the path of a key follows. */
    static final String ROUTE = "api/v2/keys/";

    private final HttpResponder client;

    private V2Relay(HttpResponder client) {
        this.client = client;
    }

    /** Runs on the request's event loop. */
    static void forward(HttpHandler v2, HttpRequest request, HttpResponder responder) {
        HttpRequest relayed = new HttpRequest(
                request.method(),
                "/v2/keys/" + request.path().substring((Console.PATH + ROUTE).length()),
                request.query(),
                Map.of("content-type", List.of(request.header("content-type"))),
                request.body(),
                request.listener(),
                request.remoteAddress(),
                request.commonName());
        SafeCaller.run(
                () -> v2.handle(relayed, new V2Relay(responder)),
                failure -> Response.error(500, "the v2 API failed").send(responder));
    }

    @Override
    public void respond(int status, Map<String, String> headers, byte[] body) {
        client.respond(status, Response.headers(Response.JSON), body);
    }

    @Override
    public HttpBody stream(int status, Map<String, String> headers) {
        return client.stream(status, Response.headers(Response.JSON));
    }

    /** The client's own target has the console's path. */
    @Override
    public String requestTarget() {
        return "";
    }

    @Override
    public void onDisconnect(Runnable task) {
        client.onDisconnect(task);
    }

    @Override
    public void abort() {
        client.abort();
    }

    @Override
    public Charge memory() {
        return client.memory();
    }

    @Override
    public void later(Runnable task) {
        client.later(task);
    }

    @Override
    public boolean secure() {
        return client.secure();
    }

    @Override
    public WebSocket upgrade(Map<String, String> headers, WebSocket.Listener listener) {
        throw new UnsupportedOperationException("the v2 API has no WebSockets");
    }
}
