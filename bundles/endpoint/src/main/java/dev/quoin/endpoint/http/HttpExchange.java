package dev.quoin.endpoint.http;

import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.endpoint.WebSocket;
import dev.quoin.api.memory.Charge;
import dev.quoin.calls.Refusals;
import dev.quoin.common.errors.SafeCaller;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AsciiString;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The response to one request, with Go's spelling of headers. Thread-safe, unless a method says otherwise. */
final class HttpExchange implements HttpResponder {
    private static final Logger LOG = LoggerFactory.getLogger(HttpExchange.class);
    /** The headers of Go's {@code http.Error}. */
    private static final Map<String, String> ERROR_HEADERS =
            Map.of("Content-Type", "text/plain; charset=utf-8", "X-Content-Type-Options", "nosniff");

    private static final AsciiString DATE = new AsciiString("Date");
    private static final AsciiString CONTENT_LENGTH = new AsciiString("Content-Length");

    private final HttpSite site;
    private final Transport transport;
    private final RequestHead request;
    private final ResponseQueue out;
    private final RequestMemory memory;
    private final Runnable begun;
    private final AtomicBoolean answered = new AtomicBoolean();
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile @Nullable AccessRules cors;
    private volatile @Nullable WebSocketSession webSocket;

    /** This field and the next are confined to the event loop. */
    private final List<Runnable> onDisconnect = new ArrayList<>(0);

    private boolean disconnected;

    /** {@code begun} is run on the event loop when the response begins. */
    HttpExchange(HttpSite site, Transport transport, RequestHead request, RequestMemory memory, Runnable begun) {
        this.memory = memory;
        this.site = site;
        this.transport = transport;
        this.request = request;
        this.begun = begun;
        this.out = new ResponseQueue(transport, site, memory.open(Charge.Kind.RESPONSE));
        this.cors = site.access();
    }

    /** Runs a handler's callback and logs a failure, which must not affect the rest of the connection. */
    static void runGuarded(Runnable task) {
        SafeCaller.run(task::run, e -> LOG.error("a callback of an HTTP handler failed", e));
    }

    boolean answered() {
        return answered.get();
    }

    /** Whether the handler has given the whole response. */
    boolean ended() {
        return ended.get();
    }

    /** The WebSocket that this request was upgraded to, or null. */
    @Nullable
    WebSocketSession webSocket() {
        return webSocket;
    }

    void withoutCors() {
        cors = null;
    }

    /** Responds as Go's {@code http.Error} does, or cuts off a response that is under way. */
    void fail(int status, String text) {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        if (answered.compareAndSet(false, true)) {
            send(head(status, ERROR_HEADERS), body);
        } else if (!ended.get()) {
            abort();
        }
    }

    /** Called on the event loop when the connection or stream has closed. */
    void disconnected() {
        disconnected = !ended.get();
        out.close();
        List<Runnable> tasks = disconnected ? List.copyOf(onDisconnect) : List.of();
        onDisconnect.clear();
        tasks.forEach(HttpExchange::runGuarded);
    }

    @Override
    public void respond(int status, Map<String, String> headers, byte[] body) {
        HttpResponse head = head(status, headers);
        claim();
        send(head, body);
    }

    @Override
    public HttpBody stream(int status, Map<String, String> headers) {
        HttpResponse head = head(status, headers);
        claim();
        beginLasting(head);
        return new Body();
    }

    @Override
    public WebSocket upgrade(Map<String, String> headers, WebSocket.Listener listener) {
        HttpResponse head = head(101, headers);
        String refusal = WebSocketSession.handshake(request.message(), head.headers());
        claim();
        WebSocketSession session =
                new WebSocketSession(site.limits(), transport, out, memory.open(Charge.Kind.REQUEST), listener);
        if (refusal == null) {
            webSocket = session;
            onDisconnect(session::closed);
            beginLasting(head);
        } else {
            session.refused();
            HttpResponse error = head(400, ERROR_HEADERS);
            error.headers().set("Sec-Websocket-Version", "13");
            send(error, (refusal + "\n").getBytes(StandardCharsets.UTF_8));
        }
        return session;
    }

    @Override
    public void onDisconnect(Runnable task) {
        out.onLoop(() -> {
            if (disconnected) {
                out.later(task);
            } else {
                onDisconnect.add(task);
            }
        });
    }

    @Override
    public void abort() {
        out.onLoop(() -> {
            if (!out.closed()) {
                transport.abort();
            }
        });
    }

    @Override
    public String requestTarget() {
        return RequestParser.relative(request.message().uri());
    }

    @Override
    public Charge memory() {
        return memory.handler();
    }

    @Override
    public void later(Runnable task) {
        out.later(task);
    }

    @Override
    public boolean secure() {
        return transport.session() != null;
    }

    private void beginLasting(HttpResponse head) {
        out.onLoop(() -> {
            memory.lasts();
            begun.run();
        });
        out.begin(head);
    }

    private void claim() {
        if (!answered.compareAndSet(false, true)) {
            throw new IllegalStateException("the request has been answered already");
        }
    }

    private void send(HttpResponse head, byte[] body) {
        ended.set(true);
        long freed = memory.handler().bytes();
        out.onLoop(begun);
        int status = head.status().code();
        boolean bodiless = status == 204 || status == 304;
        if (!bodiless && !head.headers().contains(CONTENT_LENGTH)) {
            head.headers().set(CONTENT_LENGTH, bytes(Integer.toString(body.length)));
        }
        boolean taken = out.offer(
                head, (bodiless || isHead()) ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(body), freed, !isRead());
        // Releases the request's memory after the response is charged, or waiting requests could take it first.
        out.onLoop(memory::answered);
        if (!taken) {
            // 429 would claim that a write was not applied. etcd answers 500 if the outcome is unknown.
            String reason = isRead()
                    ? Refusals.reason(memory.handler(), 0)
                    : memory.handler().dropped();
            send(head(isRead() ? 429 : 500, ERROR_HEADERS), (reason + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    private boolean isRead() {
        return request.message().method().equals(HttpMethod.GET) || isHead();
    }

    private boolean isHead() {
        return request.message().method().equals(HttpMethod.HEAD);
    }

    private HttpResponse head(int status, Map<String, String> given) {
        HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status));
        HttpHeaders headers = head.headers();
        AccessRules rules = cors;
        if (rules != null) {
            rules.addHeaders(headers, request);
        }
        for (Map.Entry<String, String> header : given.entrySet()) {
            headers.set(bytes(header.getKey()), bytes(header.getValue()));
        }
        if (!headers.contains(DATE)) {
            headers.set(DATE, site.date().now());
        }
        return head;
    }

    /** Netty hashes, checks and writes this form as an array, but a string character by character. */
    private static AsciiString bytes(String text) {
        return new AsciiString(text.getBytes(StandardCharsets.ISO_8859_1), false);
    }

    private final class Body implements HttpBody {
        @Override
        public boolean write(byte[] part) {
            requireUnended();
            return isHead() ? out.add(Unpooled.EMPTY_BUFFER, false) : out.add(part);
        }

        @Override
        public boolean write(List<ByteBuffer> parts) {
            requireUnended();
            return out.add(
                    isHead() ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(parts.toArray(new ByteBuffer[0])), false);
        }

        private void requireUnended() {
            if (ended.get()) {
                throw new IllegalStateException("the response has ended");
            }
        }

        @Override
        public void execute(Runnable task) {
            out.onLoop(task);
        }

        @Override
        public void onWritable(Runnable task) {
            out.onWritable(task);
        }

        @Override
        public boolean open() {
            return !out.closed() && transport.channel().isActive();
        }

        @Override
        public void end() {
            if (ended.compareAndSet(false, true)) {
                out.add(Unpooled.EMPTY_BUFFER, true);
            }
        }
    }
}
