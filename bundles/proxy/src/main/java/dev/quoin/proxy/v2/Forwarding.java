package dev.quoin.proxy.v2;

import static java.util.Objects.requireNonNull;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.common.browser.WebPages;
import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.GoNumbers;
import dev.quoin.proxy.http.Exchange;
import dev.quoin.proxy.http.HttpBackends;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One request on its way through the proxy. It tries the members in order, but never repeats a write that a member may have
 * received. A long or open-ended response is read only as fast as the client takes it.
 */
final class Forwarding implements HttpBackends.Receiver {
    /** The listener may replace a larger whole response with 429, which v2 clients take as final. */
    private static final int BUFFERED_BYTES_MAX = MemoryBudget.SMALL_BYTES;

    /** What the listener queues of a response before the proxy stops reading it. */
    private static final int WINDOW_BYTES = 64 << 10;

    private static final Set<String> HOP_BY_HOP = Set.of(
            "connection",
            "keep-alive",
            "proxy-authenticate",
            "proxy-authorization",
            "te",
            "trailer",
            "trailers",
            "transfer-encoding",
            "upgrade",
            "expect",
            "content-length");

    private final HttpRequest request;
    private final HttpResponder responder;
    private final String target;
    private final List<MemberUrl> candidates;
    private final HttpBackends members;
    private final Director director;
    private final V2ProxyMeters meters;

    /** For the part of a large read that is on its way to the client. */
    private @Nullable Charge window;

    private final AtomicBoolean finished = new AtomicBoolean();
    private final long started = System.nanoTime();
    private final Map<String, String> headers = new LinkedHashMap<>();
    private final AtomicBoolean paused = new AtomicBoolean();
    private volatile @Nullable Exchange exchange;
    private ByteArrayOutputStream buffered = new ByteArrayOutputStream();
    private HttpResponder.@Nullable HttpBody stream;
    private int attempts;
    private int status;

    Forwarding(
            HttpRequest request,
            HttpResponder responder,
            List<MemberUrl> candidates,
            HttpBackends members,
            Director director,
            V2ProxyMeters meters) {
        this.request = request;
        this.responder = responder;
        this.candidates = candidates;
        this.members = members;
        this.director = director;
        this.meters = meters;

        target = responder.requestTarget();
    }

    static void error(HttpResponder responder, int status, String message) {
        responder.respond(status, "application/json", "{\"message\":\"httpproxy: " + message + "\"}");
    }

    /** Whether the member takes the request as a watch. */
    static boolean waits(HttpRequest request) {
        String wait = request.parameter("wait");
        try {
            return !wait.isEmpty() && GoNumbers.bool(wait);
        } catch (FlagValueException refusedByTheMember) {
            return false;
        }
    }

    void start() {
        attempt();
        responder.onDisconnect(this::finish);
    }

    /** Synchronized so that a quick failure on the loop cannot record its next exchange before this one. */
    private synchronized void attempt() {
        if (finished.get()) {
            return;
        }
        MemberUrl member = candidates.get(attempts++);
        FullHttpRequest copy = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1,
                HttpMethod.valueOf(request.method()),
                target,
                Unpooled.wrappedBuffer(request.body()));
        HttpHeaders sent = copy.headers();
        request.headers().forEach((name, values) -> {
            // The proxy's listener has admitted the page, by the proxy's flags. The member need not name it again.
            if (!HOP_BY_HOP.contains(name) && !name.startsWith(":") && !WebPages.MARKS.contains(name)) {
                sent.add(name, values);
            }
        });
        if (!sent.contains(HttpHeaderNames.HOST)) {
            sent.set(HttpHeaderNames.HOST, member.place());
        }
        // By this header a member knows that the certificate of the connection is not the client's.
        List<String> route = new ArrayList<>(sent.getAll("x-forwarded-for"));
        route.add(WebPages.hostName(request.remoteAddress()));
        sent.set("x-forwarded-for", String.join(", ", route));
        sent.setInt(HttpHeaderNames.CONTENT_LENGTH, request.body().length);
        exchange = members.send(member, copy, this);
    }

    @Override
    public void head(HttpResponse response, Exchange current) {
        status = response.status().code();
        meters.handled(request.method(), status, System.nanoTime() - started);
        for (Map.Entry<String, String> header : response.headers()) {
            String name = header.getKey().toLowerCase(Locale.ROOT);
            // The proxy's own listener adds the date and the CORS headers.
            if (!HOP_BY_HOP.contains(name) && !name.equals("date") && !name.startsWith("access-control-allow-")) {
                headers.merge(header.getKey(), header.getValue(), (first, next) -> first + ", " + next);
            }
        }
        boolean bodiless = status == 204 || status == 304;
        long length = bodiless ? 0 : HttpUtil.getContentLength(response, Long.MAX_VALUE);
        // A read is buffered until it is known to be large: etcd also sends small responses without a length.
        boolean read = request.method().equals("GET") && !waits(request);
        if (!read && length > BUFFERED_BYTES_MAX) {
            stream = responder.stream(status, headers);
        } else if (request.method().equals("HEAD")) {
            // The listener derives Content-Length from the body, and sends none for HEAD.
            buffered.writeBytes(new byte[(int) length]);
        }
    }

    /** Begins to stream a read that has outgrown the buffer. Without memory for that, it is sent again when there is some. */
    private void overflow() {
        Charge memory = window == null ? responder.memory().child(Charge.Kind.RESPONSE) : window;
        if (memory.trySet(WINDOW_BYTES)) {
            byte[] first = buffered.toByteArray();
            buffered = new ByteArrayOutputStream(0);
            stream = responder.stream(status, headers);
            body(first);
        } else {
            finish();
            buffered = new ByteArrayOutputStream(0);
            Forwarding again = new Forwarding(request, responder, candidates, members, director, meters);
            again.window = memory;
            Runnable resume = () -> responder.later(again::start);
            if (memory.addOrWait(WINDOW_BYTES, resume)) {
                resume.run();
            }
        }
    }

    @Override
    public void body(byte[] part) {
        if (stream == null) {
            buffered.writeBytes(part);
            if (buffered.size() > BUFFERED_BYTES_MAX) {
                overflow();
            }
        } else if (!stream.write(part) && paused.compareAndSet(false, true)) {
            Exchange current = current();
            current.setReading(false);
            stream.onWritable(() -> {
                paused.set(false);
                current.setReading(true);
            });
        }
    }

    private synchronized Exchange current() {
        return requireNonNull(exchange);
    }

    @Override
    public void end() {
        if (stream == null) {
            responder.respond(status, headers, buffered.toByteArray());
        } else {
            stream.end();
        }
        finish();
    }

    @Override
    public void failed(Throwable cause, boolean sent) {
        if (status != 0) {
            responder.abort();
            finish();
            return;
        }
        meters.dropped(request.method(), "failed_sending_request");
        director.failed(candidates.get(attempts - 1), cause);
        boolean repeatable =
                !sent || request.method().equals("GET") || request.method().equals("HEAD");
        if (repeatable && attempts < candidates.size()) {
            attempt();
        } else {
            meters.dropped(request.method(), "failed_getting_response");
            error(responder, 502, "unable to get response from " + attempts + " endpoint(s)");
            finish();
        }
    }

    private void finish() {
        if (finished.compareAndSet(false, true)) {
            current().cancel();
        }
    }
}
