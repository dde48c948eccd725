package dev.quoin.proxy.http;

import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.client.ClientTls;
import dev.quoin.gocompat.net.Address;
import dev.quoin.gocompat.net.ProxyRules;
import dev.quoin.gocompat.netty.ProxyHandlers;
import dev.quoin.proxy.host.Network;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.WriteTimeoutHandler;
import io.netty.util.concurrent.Promise;
import io.netty.util.internal.ThreadExecutorMap;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** Pooled HTTP/1.1 connections to members. Thread-safe. */
public final class HttpBackends {
    private static final int HEADER_BYTES_MAX = 1 << 20;
    private static final int CHUNK_BYTES_MAX = 64 << 10;

    /** In milliseconds; 0 for none. */
    public record Timeouts(int dial, long write, long read) {}

    /** Receives one response, on the event loop of its exchange. It ends with {@link #end} or {@link #failed}, unless it is cancelled. */
    public interface Receiver {
        void head(HttpResponse response, Exchange exchange);

        void body(byte[] part);

        void end();

        /**
         * Reports that there is no complete response.
         *
         * @param sent whether the member may have received the request
         */
        void failed(Throwable cause, boolean sent);
    }

    private final Network network;
    private final EventLoop ownLoop;
    private final ClientTls tls;
    private final Timeouts timeouts;
    private final ProxyRules proxies;
    private final Map<MemberUrl, IdleConnections> idle = new ConcurrentHashMap<>();

    public HttpBackends(Network network, ClientTls tls, Timeouts timeouts) {
        this(network, tls, timeouts, System.getenv());
    }

    /** @param environment has the proxy variables */
    public HttpBackends(Network network, ClientTls tls, Timeouts timeouts, Map<String, String> environment) {
        this.proxies = new ProxyRules(environment);
        this.network = network;
        this.tls = tls;
        this.timeouts = timeouts;
        ownLoop = network.loops().next();
    }

    /** Sends a request. A caller on an event loop gets the response on that loop, so that the request never changes threads. */
    public Exchange send(MemberUrl member, FullHttpRequest request, Receiver receiver) {
        EventLoop loop = ThreadExecutorMap.currentExecutor() instanceof EventLoop current ? current : ownLoop;
        return send(loop, member, request, receiver);
    }

    private Exchange send(EventLoop loop, MemberUrl member, FullHttpRequest request, Receiver receiver) {
        Exchange exchange = new Exchange(loop, request, receiver, timeouts.read(), channel -> release(member, channel));
        loop.execute(() -> {
            Channel pooled = idle(member).take(loop);
            if (pooled != null) {
                exchange.start(pooled);
            } else {
                dial(loop, member, exchange);
            }
        });
        return exchange;
    }

    private IdleConnections idle(MemberUrl member) {
        return idle.computeIfAbsent(member, url -> new IdleConnections());
    }

    /** Fetches a page. The future fails unless the status is 200 and the body is within the limit. */
    public CompletableFuture<byte[]> get(MemberUrl member, String path, int bytesMax, Duration timeout) {
        FullHttpRequest request =
                new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, path, Unpooled.EMPTY_BUFFER);
        request.headers().set(HttpHeaderNames.HOST, member.place());
        Download download = new Download(bytesMax);
        Exchange exchange = send(ownLoop, member, request, download);
        var deadline = ownLoop.schedule(
                () -> download.failed(new IOException("no response in " + timeout.toSeconds() + " s"), true),
                timeout.toMillis(),
                TimeUnit.MILLISECONDS);
        return download.result.whenComplete((body, failure) -> {
            deadline.cancel(false);
            exchange.cancel();
        });
    }

    private void dial(EventLoop loop, MemberUrl member, Exchange exchange) {
        Address address = new Address(member.scheme(), member.host(), member.port()).withPort();
        ProxyRules.Proxy proxy;
        try {
            proxy = proxies.of(address);
        } catch (IOException e) {
            exchange.fail(e);
            return;
        }
        Promise<Channel> dialled = proxy == null
                ? network.connect(loop, address.host(), address.port(), timeouts.dial())
                : network.connect(loop, proxy.host(), proxy.port(), timeouts.dial(), channel -> {
                    if (member.secure()) {
                        ProxyHandlers.tunnel(channel, proxy, address.authority());
                    }
                });
        Network.whenDone(dialled, () -> {
            if (!dialled.isSuccess()) {
                exchange.fail(dialled.cause());
            } else if (proxy == null || !member.secure()) {
                connected(member, address, proxy, dialled.getNow(), exchange);
            } else {
                Channel channel = dialled.getNow();
                var unused = ProxyHandlers.opened(channel).whenComplete((open, failure) -> {
                    if (failure == null) {
                        connected(member, address, null, channel, exchange);
                    } else {
                        exchange.fail(failure);
                        var unusedClose = channel.close();
                    }
                });
                channel.config().setAutoRead(true);
            }
        });
    }

    /** {@code forwarder} is the proxy that plain requests go to, if any. */
    private void connected(
            MemberUrl member,
            Address address,
            ProxyRules.@Nullable Proxy forwarder,
            Channel channel,
            Exchange exchange) {
        SslHandler handshake = member.secure() ? handshake(address.host(), address.port()) : null;
        if (handshake != null) {
            channel.pipeline().addLast(handshake);
        }
        if (timeouts.write() > 0) {
            channel.pipeline().addLast(new WriteTimeoutHandler(timeouts.write(), TimeUnit.MILLISECONDS));
        }
        channel.pipeline()
                .addLast(new HttpClientCodec(HEADER_BYTES_MAX, HEADER_BYTES_MAX, CHUNK_BYTES_MAX), new Exchange.Slot());
        if (forwarder != null) {
            ProxyHandlers.forward(channel, forwarder, address.authority());
        }
        Network.whenDone(channel.closeFuture(), () -> idle(member).closed(channel));
        channel.config().setAutoRead(true);
        if (handshake == null) {
            exchange.start(channel);
            return;
        }
        Network.whenDone(handshake.handshakeFuture(), () -> {
            if (handshake.handshakeFuture().isSuccess()) {
                exchange.start(channel);
            } else {
                exchange.fail(handshake.handshakeFuture().cause());
            }
        });
    }

    private SslHandler handshake(String host, int port) {
        SSLEngine engine = tls.sslContext().createSSLEngine(host, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return new SslHandler(engine);
    }

    private void release(MemberUrl member, Channel channel) {
        channel.config().setAutoRead(true);
        Channel surplus = channel.isActive() ? idle(member).keep(channel) : channel;
        if (surplus != null) {
            var unused = surplus.close();
        }
    }

    private static final class Download implements Receiver {
        final CompletableFuture<byte[]> result = new CompletableFuture<>();
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private final int bytesMax;

        Download(int bytesMax) {
            this.bytesMax = bytesMax;
        }

        @Override
        public void head(HttpResponse response, Exchange exchange) {
            if (!response.status().equals(HttpResponseStatus.OK)) {
                failed(new IOException("unexpected status " + response.status().code()), true);
            }
        }

        @Override
        public void body(byte[] part) {
            if (body.size() + part.length > bytesMax) {
                failed(new IOException("the response is larger than " + bytesMax + " bytes"), true);
            } else {
                body.writeBytes(part);
            }
        }

        @Override
        public void end() {
            result.complete(body.toByteArray());
        }

        @Override
        public void failed(Throwable cause, boolean sent) {
            result.completeExceptionally(cause);
        }
    }
}
