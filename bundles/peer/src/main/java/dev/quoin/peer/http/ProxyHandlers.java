package dev.quoin.peer.http;

import dev.quoin.peer.http.ProxyRules.Proxy;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The two ways through an HTTP proxy: absolute URLs for plain HTTP, and a CONNECT tunnel for TLS. On the event loop. */
@SuppressWarnings("FutureReturnValueIgnored") // a write that fails closes the connection
final class ProxyHandlers {
    private static final int TUNNEL_SECONDS_MAX = 10;

    private ProxyHandlers() {}

    /** Makes the requests of a connection to the proxy name the member at {@code hostAndPort}. */
    static void forward(Channel channel, Proxy proxy, String hostAndPort) {
        channel.pipeline().addLast(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
                if (message instanceof HttpRequest request) {
                    authorize(request.setUri("http://" + hostAndPort + request.uri()), proxy);
                }
                ctx.write(message, promise);
            }
        });
    }

    /** Opens a tunnel. When it is open, the pipeline is empty again. */
    static CompletableFuture<Channel> tunnel(Channel channel, Proxy proxy, String hostAndPort) {
        CompletableFuture<Channel> open = new CompletableFuture<>();
        channel.pipeline().addLast(new HttpClientCodec(), new Tunnel(open));
        var deadline = channel.eventLoop()
                .schedule(
                        () -> open.completeExceptionally(new IOException("proxyconnect: i/o timeout")),
                        TUNNEL_SECONDS_MAX,
                        TimeUnit.SECONDS);
        HttpRequest connect = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.CONNECT, hostAndPort);
        connect.headers().set("Host", hostAndPort);
        authorize(connect, proxy);
        channel.writeAndFlush(connect);
        return open.whenComplete((done, failure) -> deadline.cancel(false));
    }

    private static void authorize(HttpRequest request, Proxy proxy) {
        if (!proxy.authorization().isEmpty()) {
            request.headers().set(HttpHeaderNames.PROXY_AUTHORIZATION, proxy.authorization());
        }
    }

    private static final class Tunnel extends SimpleChannelInboundHandler<HttpObject> {
        private final CompletableFuture<Channel> open;

        Tunnel(CompletableFuture<Channel> open) {
            this.open = open;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, HttpObject message) {
            if (message instanceof HttpResponse response && response.status().code() != 200) {
                open.completeExceptionally(new IOException("proxyconnect: " + response.status()));
            } else if (message instanceof LastHttpContent && !open.isDone()) {
                ctx.pipeline().remove(this).remove(HttpClientCodec.class);
                open.complete(ctx.channel());
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            open.completeExceptionally(new IOException("proxyconnect: EOF"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            open.completeExceptionally(cause);
        }
    }
}
