package dev.quoin.gocompat.netty;

import dev.quoin.gocompat.net.ProxyRules.Proxy;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.proxy.HttpProxyHandler;
import io.netty.handler.proxy.ProxyConnectException;
import io.netty.handler.proxy.ProxyConnectionEvent;
import io.netty.util.AttributeKey;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.CompletableFuture;

/** The two ways through an HTTP proxy: absolute URLs for plain HTTP, and a CONNECT tunnel for all else. */
@SuppressWarnings("FutureReturnValueIgnored") // a write that fails closes the connection
public final class ProxyHandlers {
    private static final AttributeKey<CompletableFuture<Channel>> TUNNEL = AttributeKey.valueOf("quoin-tunnel");

    private ProxyHandlers() {}

    /** Makes the requests of a connection to the proxy name the member at {@code hostAndPort}. Add it behind the codec. */
    public static void forward(Channel channel, Proxy proxy, String hostAndPort) {
        channel.pipeline().addLast(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
                if (message instanceof HttpRequest request && request.uri().startsWith("/")) {
                    request.setUri("http://" + hostAndPort + request.uri());
                    if (!proxy.credentials().isEmpty()) {
                        request.headers().set(HttpHeaderNames.PROXY_AUTHORIZATION, proxy.authorization());
                    }
                }
                ctx.write(message, promise);
            }
        });
    }

    /**
     * Makes a channel open a tunnel through the proxy that it will be connected to. Call it before that. The other handlers see the
     * channel become active only when the tunnel is open, so that a refusal by the proxy is not reported as a failed TLS handshake.
     */
    public static void tunnel(Channel channel, Proxy proxy, String hostAndPort) {
        CompletableFuture<Channel> open = new CompletableFuture<>();
        HttpHeaders headers = new DefaultHttpHeaders();
        if (!proxy.credentials().isEmpty()) {
            headers.set("Proxy-Authorization", proxy.authorization());
        }
        int colon = hostAndPort.lastIndexOf(':');
        SocketAddress target = InetSocketAddress.createUnresolved(
                hostAndPort.substring(0, colon), Integer.parseInt(hostAndPort.substring(colon + 1)));
        channel.pipeline().addFirst(new ChannelDuplexHandler() {
            /** Netty's handler needs the proxy's resolved address, which the caller chooses only now. */
            @Override
            public void connect(
                    ChannelHandlerContext ctx,
                    SocketAddress proxyAddress,
                    SocketAddress local,
                    ChannelPromise promise) {
                HttpProxyHandler handler = new HttpProxyHandler(proxyAddress, headers);
                ctx.pipeline().addBefore(ctx.name(), null, handler);
                handler.connectFuture().addListener(done -> {
                    if (!done.isSuccess()) {
                        // Netty begins its message with a list of the handler's fields.
                        String reason =
                                String.valueOf(done.cause().getMessage()).replaceFirst("^.*? => \\S+, (status: )?", "");
                        open.completeExceptionally(new IOException("proxyconnect: " + reason));
                    }
                });
                ctx.connect(target, local, promise);
            }

            @Override
            public void channelActive(ChannelHandlerContext ctx) {
                // Only the proxy is connected so far.
            }

            /** This event precedes any bytes that came with the proxy's answer, as those of a server of HTTP/2 may. */
            @Override
            public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
                if (event instanceof ProxyConnectionEvent) {
                    ctx.fireChannelActive();
                    open.complete(channel);
                } else {
                    ctx.fireUserEventTriggered(event);
                }
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                // The future has reported this one.
                if (!(cause instanceof ProxyConnectException)) {
                    ctx.fireExceptionCaught(cause);
                }
            }
        });
        channel.attr(TUNNEL).set(open);
    }

    /** Returns the future of a {@link #tunnel}, which completes on the event loop. If it fails, the channel is closed afterwards. */
    public static CompletableFuture<Channel> opened(Channel channel) {
        return channel.attr(TUNNEL).get();
    }
}
