package dev.quoin.compat.memory;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.util.ReferenceCountUtil;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.GZIPOutputStream;

/** Many requests at once, as raw bytes, from clients that may neither finish them nor read the responses. */
@SuppressWarnings("FutureReturnValueIgnored") // the server may close any connection at any time
final class Flood implements AutoCloseable {
    /** What the clients do. */
    enum Manner {
        ORDINARY,
        /** They send all but the last byte. */
        UNFINISHED,
        /** They read nothing. */
        UNREAD
    }

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<Channel> channels = new ArrayList<>();
    private final List<ByteBuf> buffers = new ArrayList<>();
    private final AtomicInteger unanswered = new AtomicInteger();
    private final int port;
    private final Manner manner;

    Flood(int port, Manner manner) {
        this.port = port;
        this.manner = manner;
    }

    /** Whether each request has got the beginning of a response, or has lost its stream or its connection. */
    boolean answered() {
        return unanswered.get() == 0;
    }

    /** Sends the same bytes on each of so many connections. */
    void http(byte[] request, int connections) {
        ByteBuf bytes = buffer(request);
        for (int i = 0; i < connections; i++) {
            unanswered.incrementAndGet();
            connect(
                            new ChannelInboundHandlerAdapter() {
                                private boolean counted;

                                @Override
                                public void channelRead(ChannelHandlerContext context, Object response) {
                                    ReferenceCountUtil.release(response);
                                    channelInactive(context);
                                }

                                @Override
                                public void channelInactive(ChannelHandlerContext context) {
                                    if (!counted) {
                                        counted = true;
                                        unanswered.decrementAndGet();
                                    }
                                }

                                @Override
                                public void exceptionCaught(ChannelHandlerContext context, Throwable reset) {
                                    context.close();
                                }
                            },
                            manner != Manner.UNREAD)
                    .writeAndFlush(bytes.retainedDuplicate());
        }
    }

    /** Calls a method so often on each of so many connections. */
    void grpc(String method, byte[] message, boolean compress, int connections, int calls) throws IOException {
        ByteBuf bytes = buffer(frame(message, compress));
        Http2Headers headers = new DefaultHttp2Headers()
                .method("POST")
                .scheme("http")
                .authority("localhost")
                .path("/" + method)
                .set("content-type", "application/grpc")
                .set("te", "trailers")
                .set("grpc-encoding", compress ? "gzip" : "identity");
        for (int i = 0; i < connections; i++) {
            unanswered.addAndGet(calls);
            Calls listener = new Calls(headers, bytes, calls);
            listener.handler = new Http2ConnectionHandlerBuilder()
                    .server(false)
                    .gracefulShutdownTimeoutMillis(0)
                    .initialSettings(new Http2Settings().initialWindowSize(manner == Manner.UNREAD ? 0 : 1 << 20))
                    .frameListener(listener)
                    .build();
            Channel channel = connect(listener.handler, true);
            channel.closeFuture().addListener(closed -> unanswered.addAndGet(listener.ended.size() - calls));
            channel.flush();
        }
    }

    private static byte[] frame(byte[] message, boolean compress) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (OutputStream out = compress ? new GZIPOutputStream(body) : body) {
            out.write(message);
        }
        return ByteBuffer.allocate(5 + body.size())
                .put((byte) (compress ? 1 : 0))
                .putInt(body.size())
                .put(body.toByteArray())
                .array();
    }

    /** Direct, so that no connection makes a copy. */
    private ByteBuf buffer(byte[] bytes) {
        ByteBuf buffer = Unpooled.directBuffer(bytes.length)
                .writeBytes(bytes, 0, bytes.length - (manner == Manner.UNFINISHED ? 1 : 0));
        buffers.add(buffer);
        return buffer;
    }

    private Channel connect(ChannelHandler handler, boolean reads) {
        Bootstrap client = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .handler(handler)
                .option(ChannelOption.AUTO_READ, reads)
                .option(ChannelOption.SO_SNDBUF, 64 << 10);
        if (!reads) {
            client.option(ChannelOption.SO_RCVBUF, 4 << 10);
        }
        Channel channel = client.connect(InetAddress.getLoopbackAddress(), port)
                .syncUninterruptibly()
                .channel();
        channels.add(channel);
        return channel;
    }

    @Override
    public void close() {
        channels.forEach(
                channel -> channel.eventLoop().execute(() -> channel.unsafe().close(channel.voidPromise())));
        loop.shutdownGracefully(0, 10, TimeUnit.SECONDS).syncUninterruptibly();
        buffers.forEach(ByteBuf::release);
    }

    /** The calls of one connection. They begin when the server has told its window. */
    private final class Calls extends Http2FrameAdapter {
        private final Set<Integer> ended = new HashSet<>();
        private final Http2Headers headers;
        private final ByteBuf request;
        private int unsent;
        private Http2ConnectionHandler handler;

        Calls(Http2Headers headers, ByteBuf request, int count) {
            this.headers = headers;
            this.request = request;
            this.unsent = count;
        }

        @Override
        public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) {
            for (; unsent > 0; unsent--) {
                int id = handler.connection().local().incrementAndGetNextStreamId();
                handler.encoder().writeHeaders(context, id, headers, 0, false, context.newPromise());
                handler.encoder()
                        .writeData(
                                context,
                                id,
                                request.retainedDuplicate(),
                                0,
                                manner != Manner.UNFINISHED,
                                context.newPromise());
            }
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext context,
                int id,
                Http2Headers received,
                int dependency,
                short weight,
                boolean exclusive,
                int padding,
                boolean last) {
            if (last) {
                end(id);
            }
        }

        @Override
        public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean last) {
            end(id);
            return data.readableBytes() + padding;
        }

        @Override
        public void onRstStreamRead(ChannelHandlerContext context, int id, long error) {
            end(id);
        }

        private void end(int id) {
            if (ended.add(id)) {
                unanswered.decrementAndGet();
            }
        }
    }
}
