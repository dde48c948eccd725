package dev.quoin.gocompat.netty;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.quoin.gocompat.net.ProxyRules.Proxy;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The two ways through an HTTP proxy: absolute URLs for plain HTTP, and a CONNECT tunnel for all else. */
@SuppressWarnings("FutureReturnValueIgnored") // a write that fails closes the connection
public final class ProxyHandlers {
    private static final int TUNNEL_SECONDS_MAX = 10;
    private static final int HEAD_BYTES_MAX = 64 << 10;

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
     * Opens a tunnel, as soon as the channel is connected to the proxy. The handlers behind it see the channel become active
     * only then. The future completes on the event loop; if it fails, the caller closes the channel.
     */
    public static CompletableFuture<Channel> tunnel(Channel channel, Proxy proxy, String hostAndPort) {
        Tunnel tunnel = new Tunnel("CONNECT " + hostAndPort + " HTTP/1.1\r\nHost: " + hostAndPort + "\r\n"
                + (proxy.credentials().isEmpty() ? "" : "Proxy-Authorization: " + proxy.authorization() + "\r\n")
                + "\r\n");
        channel.pipeline().addFirst(tunnel);
        return tunnel.open;
    }

    private static final class Tunnel extends ChannelInboundHandlerAdapter {
        private final CompletableFuture<Channel> open = new CompletableFuture<>();
        private final StringBuilder head = new StringBuilder();
        private final String request;
        private boolean sent;
        private boolean activationHeld;

        Tunnel(String request) {
            this.request = request;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            if (ctx.channel().isActive()) {
                send(ctx);
            }
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            activationHeld = true;
            send(ctx);
        }

        private void send(ChannelHandlerContext ctx) {
            if (!sent) {
                sent = true;
                var deadline = ctx.executor().schedule(() -> fail("i/o timeout"), TUNNEL_SECONDS_MAX, TimeUnit.SECONDS);
                open.whenComplete((channel, failure) -> deadline.cancel(false));
                ctx.writeAndFlush(Unpooled.copiedBuffer(request, ISO_8859_1));
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            while (bytes.isReadable() && !headIsWhole() && head.length() < HEAD_BYTES_MAX) {
                head.append((char) bytes.readUnsignedByte());
            }
            if (headIsWhole() || head.length() == HEAD_BYTES_MAX) {
                String status = head.toString().lines().findFirst().orElse("").replaceFirst("^HTTP/\\S+ ", "");
                if (headIsWhole() && status.matches("200\\b.*") && !open.isDone()) {
                    succeed(ctx, bytes);
                    return;
                }
                fail(status);
            }
            bytes.release();
        }

        private boolean headIsWhole() {
            String end = head.substring(Math.max(0, head.length() - 3));
            return end.endsWith("\n\n") || end.equals("\n\r\n");
        }

        /** A server of HTTP/2 speaks first, so more may have come with the proxy's answer. */
        private void succeed(ChannelHandlerContext ctx, ByteBuf rest) {
            ctx.pipeline().remove(this);
            if (activationHeld) {
                ctx.pipeline().fireChannelActive();
            }
            open.complete(ctx.channel());
            if (rest.isReadable()) {
                ctx.pipeline().fireChannelRead(rest);
            } else {
                rest.release();
            }
        }

        private void fail(String reason) {
            open.completeExceptionally(new IOException("proxyconnect: " + reason));
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            fail("EOF");
            ctx.fireChannelInactive();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            open.completeExceptionally(cause);
        }
    }
}
