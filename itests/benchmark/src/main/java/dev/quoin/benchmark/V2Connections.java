package dev.quoin.benchmark;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** HTTP/1.1 connections to one server, on one event loop. Requests are written as bytes. */
final class V2Connections implements AutoCloseable {

    private static final long PATIENCE_SECONDS = 300;

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final int port;
    private volatile @Nullable Throwable failure;

    /** Takes the responses of one connection, on the event loop. */
    interface Listener {
        default void headers() {}

        void complete(Channel channel);
    }

    V2Connections(ServerProcess server) {
        this.port = server.port();
    }

    static String get(String keyAndQuery) {
        return "GET /v2/keys/" + keyAndQuery + " HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n";
    }

    static String write(String method, String key, String value) {
        return method + " /v2/keys/" + key + " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: " + (value.length() + 6)
                + "\r\nContent-Type: application/x-www-form-urlencoded\r\n\r\nvalue=" + value;
    }

    static void send(Channel channel, String request) {
        var unused = channel.writeAndFlush(
                Unpooled.wrappedBuffer(request.getBytes(StandardCharsets.US_ASCII)), channel.voidPromise());
    }

    Channel open(Listener listener) throws InterruptedException {
        return new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(new HttpResponseDecoder(), new Responses(listener));
                    }
                })
                .connect("127.0.0.1", port)
                .sync()
                .channel();
    }

    /** Waits for permits; fails if a request has failed or they do not come. */
    void await(Semaphore arrivals, int count) throws InterruptedException {
        boolean arrived = arrivals.tryAcquire(count, PATIENCE_SECONDS, TimeUnit.SECONDS);
        if (!arrived || failure != null) {
            throw new IllegalStateException("HTTP requests failed or were not answered", failure);
        }
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private final class Responses extends SimpleChannelInboundHandler<HttpObject> {
        private final Listener listener;

        Responses(Listener listener) {
            this.listener = listener;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
            if (part instanceof HttpResponse head) {
                if (head.status().code() > 201) {
                    failure = new IOException("status " + head.status());
                }
                listener.headers();
            }
            if (part instanceof LastHttpContent) {
                listener.complete(context.channel());
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            failure = cause;
        }
    }
}
