package dev.quoin.endpoint.http;

import dev.quoin.endpoint.connection.Limit;
import dev.quoin.endpoint.connection.ReceiveWindows;
import dev.quoin.endpoint.connection.StallTimer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.netty.util.AsciiString;
import java.util.Map;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Takes the streams that are not gRPC out of an HTTP/2 connection and serves them with the HTTP handlers. It wraps the
 * connection's frame listener, which never sees these streams. Confined to the connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a write that fails closes its stream or the connection
final class Http2Requests extends Http2FrameListenerDecorator {
    /** HTTP requests in progress on one connection; more are refused with REFUSED_STREAM. */
    static final int STREAMS_MAX = 10_000;

    private static final HttpVersion HTTP_2 = new HttpVersion("HTTP", 2, 0, true);
    private static final AsciiString GRPC = AsciiString.cached("application/grpc");
    private static final byte[] NO_BYTES = {};

    private final HttpSite site;
    private final Http2ConnectionHandler handler;
    private final Channel channel;
    private final @Nullable SSLSession session;
    private final RemoteSide remote;
    private final boolean besideGrpc;
    private final Http2Connection.PropertyKey key;
    private final StallTimer idle;
    private final ReceiveWindows windows;
    private int streams;
    private int lastStreamId;
    private boolean sawHttp;
    private boolean sawGrpc;

    /** @param besideGrpc whether the wrapped frame listener serves gRPC */
    Http2Requests(
            HttpSite site,
            Http2ConnectionHandler handler,
            Channel channel,
            @Nullable SSLSession session,
            boolean besideGrpc) {
        super(handler.decoder().frameListener());
        this.site = site;
        this.handler = handler;
        this.channel = channel;
        this.session = session;
        this.remote = new RemoteSide(site.listener(), channel, session);
        this.besideGrpc = besideGrpc;
        this.windows = ReceiveWindows.of(channel, handler, site.limits());
        this.key = handler.connection().newKey();
        this.idle = new StallTimer(channel.eventLoop(), site.limits()::idleMillis, () -> {
            site.limits().meters().refused(Limit.IDLE_TIME);
            channel.close();
        });
    }

    /** Makes this the handler's frame listener. */
    void install() {
        handler.decoder().frameListener(this);
        handler.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                Stream ours = stream.removeProperty(key);
                if (ours != null) {
                    ours.closed();
                }
            }
        });
        idle.run(!besideGrpc);
        channel.closeFuture().addListener(closed -> idle.cancel());
    }

    @Override
    public void onSettingsAckRead(ChannelHandlerContext ctx) throws Http2Exception {
        super.onSettingsAckRead(ctx);
        if (!besideGrpc) {
            windows.settingsAcknowledged();
        }
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx,
            int id,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean last)
            throws Http2Exception {
        Http2Stream stream = handler.connection().stream(id);
        Stream ours = stream.getProperty(key);
        boolean trailers = id <= lastStreamId;
        lastStreamId = Math.max(lastStreamId, id);
        if (ours != null) {
            // Trailers, which are not passed to the handler.
            ours.request.part(NO_BYTES, last);
        } else if (trailers || (besideGrpc && isGrpc(headers))) {
            sawGrpc = true;
            idle.run(false);
            super.onHeadersRead(ctx, id, headers, dependency, weight, exclusive, padding, last);
        } else if (streams >= STREAMS_MAX) {
            handler.resetStream(ctx, id, Http2Error.REFUSED_STREAM.code(), ctx.newPromise());
        } else {
            begin(ctx, stream, headers, last);
        }
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean last)
            throws Http2Exception {
        Stream ours = sawHttp ? handler.connection().stream(id).getProperty(key) : null;
        if (ours == null) {
            return super.onDataRead(ctx, id, data, padding, last);
        }
        int size = data.readableBytes();
        ours.request.part(ByteBufUtil.getBytes(data), last);
        ours.followWait();
        if (ours.request.paused()) {
            ours.unconsumed += size;
            windows.keepOpen();
            return padding;
        }
        ours.widen();
        return size + padding;
    }

    /**
     * gRPC's limit on pings is not for HTTP clients. Nor is it for a TLS port that also serves HTTP, which etcd gives to Go's HTTP
     * server. The decoder has answered the ping already.
     */
    @Override
    public void onPingRead(ChannelHandlerContext ctx, long data) throws Http2Exception {
        if (session == null && (sawGrpc || !sawHttp)) {
            super.onPingRead(ctx, data);
        }
    }

    private void begin(ChannelHandlerContext ctx, Http2Stream stream, Http2Headers headers, boolean last) {
        sawHttp = true;
        streams++;
        idle.run(false);
        HttpRequest head = head(headers);
        Stream ours = new Stream(ctx, stream, head, last);
        stream.setProperty(key, ours);
        boolean wanted = ours.request.begin();
        ours.followWait();
        if (last) {
            ours.request.part(NO_BYTES, true);
        } else if (wanted && HttpUtil.is100ContinueExpected(head)) {
            handler.encoder()
                    .writeHeaders(
                            ctx, stream.id(), new DefaultHttp2Headers().status("100"), 0, false, ctx.newPromise());
        }
    }

    private static boolean isGrpc(Http2Headers headers) {
        CharSequence type = headers.get(HttpHeaderNames.CONTENT_TYPE);
        return type != null && AsciiString.regionMatches(type, true, 0, GRPC, 0, GRPC.length());
    }

    private static HttpRequest head(Http2Headers headers) {
        try {
            CharSequence method = headers.method();
            CharSequence path = headers.path();
            if (method == null || path == null || path.length() == 0) {
                throw new IllegalArgumentException("no method or no path");
            }
            HttpRequest head = new DefaultHttpRequest(HTTP_2, HttpMethod.valueOf(method.toString()), path.toString());
            for (Map.Entry<CharSequence, CharSequence> header : headers) {
                if (!Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(header.getKey())) {
                    head.headers().add(header.getKey(), header.getValue());
                }
            }
            if (headers.authority() != null) {
                head.headers().set(HttpHeaderNames.HOST, headers.authority());
            }
            return head;
        } catch (IllegalArgumentException e) {
            HttpRequest malformed = new DefaultHttpRequest(HTTP_2, HttpMethod.GET, "/");
            malformed.setDecoderResult(DecoderResult.failure(e));
            return malformed;
        }
    }

    private final class Stream implements Transport {
        private final ChannelHandlerContext ctx;
        private final Http2Stream stream;
        private final boolean bodiless;
        private final IncomingRequest request;
        /** Bytes that keep the client's window closed while the handler pauses. */
        private int unconsumed;

        private boolean waits;
        private boolean widened;
        private boolean closed;

        Stream(ChannelHandlerContext ctx, Http2Stream stream, HttpRequest head, boolean bodiless) {
            this.ctx = ctx;
            this.stream = stream;
            this.bodiless = bodiless;
            this.request = new IncomingRequest(site, this, RequestHead.of(head));
        }

        void followWait() {
            boolean waited = waits;
            waits = !closed && request.waits();
            if (waits && !waited) {
                windows.waitBegan(ctx);
            } else if (waited && !waits) {
                windows.waitEnded();
            }
        }

        /** Restores the usual window for a body that is being read, if other streams had it narrowed. */
        void widen() throws Http2Exception {
            int usual = site.limits().windowBytes();
            if (!widened && windows.isNarrow()) {
                widened = true;
                windows.change(stream, usual);
            }
        }

        void closed() {
            closed = true;
            followWait();
            streams--;
            idle.run(streams == 0 && !sawGrpc && channel.isActive());
            request.close(false);
        }

        @Override
        public Channel channel() {
            return channel;
        }

        @Override
        public @Nullable SSLSession session() {
            return session;
        }

        @Override
        public RemoteSide remote() {
            return remote;
        }

        @Override
        public void writeHead(HttpResponse head) {
            Http2Headers headers = HttpConversionUtil.toHttp2Headers(head, false);
            handler.encoder().writeHeaders(ctx, stream.id(), headers, 0, false, ctx.newPromise());
        }

        @Override
        public ChannelFuture writeBody(ByteBuf part, boolean last) {
            return handler.encoder().writeData(ctx, stream.id(), part, 0, last, ctx.newPromise());
        }

        @Override
        public void flush() {
            handler.flush(ctx);
        }

        @Override
        public void responded() {
            boolean bodyPending = !bodiless && !request.complete();
            request.close(true);
            if (bodyPending) {
                // RFC 9113, section 8.1: the client may stop sending, and keeps the response.
                reset(Http2Error.NO_ERROR);
            }
        }

        @Override
        public void abort() {
            request.close(false);
            reset(Http2Error.CANCEL);
        }

        @Override
        public void resumeReading() {
            followWait();
            if (closed || request.paused()) {
                return;
            }
            try {
                widen();
                handler.decoder().flowController().consumeBytes(stream, unconsumed);
                unconsumed = 0;
                flush();
            } catch (Http2Exception e) {
                handler.onError(ctx, false, e);
            }
        }

        /** Resets in a later task, because the decoder may be in the middle of a frame of this stream. */
        private void reset(Http2Error error) {
            ctx.executor().execute(() -> {
                if (!closed) {
                    handler.resetStream(ctx, stream.id(), error.code(), ctx.newPromise());
                    flush();
                }
            });
        }
    }
}
