package dev.quoin.endpoint.http;

import dev.quoin.api.memory.Charge;
import dev.quoin.endpoint.connection.Http2Events;
import dev.quoin.endpoint.connection.Http2Input;
import dev.quoin.endpoint.connection.ListenerMeters;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.util.ReferenceCountUtil;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes a connection serve the HTTP handlers of a listener. {@code session} is the TLS session, if there is one. */
@SuppressWarnings("FutureReturnValueIgnored") // a close that fails leaves nothing to do
public final class HttpPipeline {
    private static final Logger LOG = LoggerFactory.getLogger(HttpPipeline.class);
    /** Go's limit for the whole head. Here it applies to the request line and to the headers separately. */
    private static final int HEAD_BYTES_MAX = 1 << 20;

    private static final int PART_BYTES_MAX = 64 << 10;

    private final HttpSite site;

    public HttpPipeline(HttpSite site) {
        this.site = site;
    }

    /** Adds the handlers of HTTP/1.1. */
    public void addHttp1(ChannelPipeline pipeline, @Nullable SSLSession session) {
        recordHandshake(pipeline, session);
        Http1Connection connection = new Http1Connection(site, pipeline.channel(), session);
        HttpDecoderConfig limits = new HttpDecoderConfig()
                .setMaxInitialLineLength(HEAD_BYTES_MAX)
                .setMaxHeaderSize(HEAD_BYTES_MAX)
                .setMaxChunkSize(PART_BYTES_MAX)
                .setHeadersFactory(connection.headers())
                // As in Go, a line of the head may end with a bare LF. Those of a chunked body may not.
                .setStrictLineParsing(false);
        pipeline.addLast(
                new ByteCounter(connection),
                new HttpResponseEncoder(),
                new HttpRequestDecoder(limits),
                connection,
                new OutsideCommands(connection));
    }

    /** Adds the handlers of HTTP/2 to a connection without gRPC. */
    public void addHttp2(ChannelPipeline pipeline, @Nullable SSLSession session) {
        recordHandshake(pipeline, session);
        Http2Connection connection = new DefaultHttp2Connection(true);
        // The connection's window refills by itself, so that one paused upload does not stop the other streams.
        connection
                .local()
                .flowController(new DefaultHttp2LocalFlowController(
                        connection, DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO, true));
        Http2ConnectionHandler handler = new Http2ConnectionHandlerBuilder()
                .connection(connection)
                .frameListener(new Http2FrameAdapter())
                // Go lets a client cancel any number of requests, and a proxy cancels those of many clients.
                .decoderEnforceMaxRstFramesPerWindow(0, 0)
                .initialSettings(new Http2Settings()
                        .maxConcurrentStreams(Math.min(
                                Http2Requests.STREAMS_MAX, site.limits().streamsMax()))
                        .initialWindowSize(site.limits().windowBytes())
                        .maxHeaderListSize(HEAD_BYTES_MAX))
                .build();
        new Http2Requests(site, handler, pipeline.channel(), session, false).install();
        ListenerMeters meters = site.limits().meters();
        pipeline.addLast(
                new Http2Events(connection, meters),
                new Http2Input(site.limits().charge(pipeline.channel()), meters),
                handler,
                new CloseOnError());
    }

    private void recordHandshake(ChannelPipeline pipeline, @Nullable SSLSession session) {
        if (session != null && site.limits().kind() != Charge.Kind.PEER) {
            site.limits().delays().record(pipeline.channel());
        }
    }

    /** Serves the non-gRPC streams of a connection that grpc-java owns. */
    public void shareHttp2(Http2ConnectionHandler grpc, Channel channel, @Nullable SSLSession session) {
        new Http2Requests(site, grpc, channel, session, true).install();
    }

    private static final class ByteCounter extends ChannelInboundHandlerAdapter {
        private final Http1Connection connection;

        ByteCounter(Http1Connection connection) {
            this.connection = connection;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            int bytes = message instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
            connection.received(bytes);
            ctx.fireChannelRead(message);
            connection.decoded();
        }
    }

    private static final class CloseOnError extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            LOG.debug("closing an HTTP/2 connection", cause);
            ctx.close();
        }
    }

    /**
     * grpc-java treats an HTTP/1.1 connection as one of its own that has not finished its handshake: on its handshake
     * timeout and at shutdown, it writes commands and closes the channel. This handler drops the commands, and delays
     * the close until the response in progress is sent.
     */
    private static final class OutsideCommands extends ChannelOutboundHandlerAdapter {
        private final Http1Connection connection;

        OutsideCommands(Http1Connection connection) {
            this.connection = connection;
        }

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            ReferenceCountUtil.release(message);
            promise.setSuccess();
        }

        @Override
        public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
            connection.closeAfterResponse(ctx, promise);
        }
    }
}
