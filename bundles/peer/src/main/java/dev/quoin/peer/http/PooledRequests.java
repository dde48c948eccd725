package dev.quoin.peer.http;

import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.peer.PeerResponse;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Sends requests to other members over keep-alive connections, with one pool for each URL. A follower forwards every lease renewal
 * this way, and a TLS handshake takes several times as long as the request.
 */
public final class PooledRequests implements PeerRequests {
    private static final int BODY_BYTES_MAX = 64 << 20;

    /** The connect timeout until the election timeout is known. */
    private static final long INITIAL_DIAL_MILLIS = 5_000;

    /** Beyond this many URLs all pools are closed, which forgets those of removed members. */
    private static final int URLS_MAX = 256;

    private final Supplier<Dialer> dialer;
    private final Map<MemberUrl, Connections> pools = new HashMap<>();
    private final RequestQueues queues = new RequestQueues();
    private volatile long dialMillis = INITIAL_DIAL_MILLIS;

    /** @param dialer called for each request, so that the threads start only on first use */
    public PooledRequests(Supplier<Dialer> dialer) {
        this.dialer = dialer;
    }

    /** Sets the connect timeout of later connections. */
    public void dialTimeout(long millis) {
        dialMillis = millis;
    }

    /** Fails the requests that wait for their turn, and all later ones. */
    public void close() {
        queues.close();
    }

    @Override
    public CompletableFuture<PeerResponse> send(PeerRequest request) {
        MemberUrl url;
        try {
            url = PeerAddresses.parse(request.peerUrl());
        } catch (URISyntaxException e) {
            return CompletableFuture.failedFuture(new IOException(e.getMessage(), e));
        }
        Dialer open;
        try {
            open = dialer.get();
        } catch (IllegalStateException e) {
            // The bundle is stopping while a member still sends requests.
            return CompletableFuture.failedFuture(new IOException(e.getMessage(), e));
        }
        long millis = Math.max(1, request.timeout().toMillis());
        return queues.submit(
                        url + request.path(),
                        millis,
                        open.loops().loops(),
                        left -> pool(open, url).send(() -> head(url, request), left, BODY_BYTES_MAX))
                .thenApply(PooledRequests::response);
    }

    private synchronized Connections pool(Dialer open, MemberUrl url) {
        if (pools.size() >= URLS_MAX && !pools.containsKey(url)) {
            pools.values().forEach(Connections::close);
            pools.clear();
        }
        return pools.computeIfAbsent(url, absent -> new Connections(open, url, () -> dialMillis));
    }

    private static FullHttpRequest head(MemberUrl url, PeerRequest request) {
        FullHttpRequest head = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1,
                HttpMethod.valueOf(request.method()),
                request.path(),
                Unpooled.wrappedBuffer(request.body()));
        head.headers().set("Host", url.place());
        if (request.body().length > 0 || !request.method().equals("GET")) {
            head.headers().set(HttpHeaderNames.CONTENT_LENGTH, request.body().length);
        }
        request.headers().forEach(head.headers()::set);
        return head;
    }

    private static PeerResponse response(Response answer) {
        Map<String, String> headers = new HashMap<>();
        answer.headers()
                .forEach(header -> headers.putIfAbsent(header.getKey().toLowerCase(Locale.ROOT), header.getValue()));
        return new PeerResponse(answer.status(), Map.copyOf(headers), answer.body());
    }
}
