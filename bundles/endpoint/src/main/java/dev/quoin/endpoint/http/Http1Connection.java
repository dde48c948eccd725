package dev.quoin.endpoint.http;

import dev.quoin.api.memory.Charge;
import dev.quoin.calls.Refusals;
import dev.quoin.endpoint.connection.Limit;
import dev.quoin.endpoint.connection.ProbeConnections;
import dev.quoin.endpoint.connection.StallTimer;
import dev.quoin.endpoint.connection.TransferLimits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests of one HTTP/1.1 connection. A request begins when the response before it has been sent, so a client that
 * pipelines and does not read holds one response. Reading goes on meanwhile, up to a limit, so that a client that goes away
 * is noticed. Confined to the connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a write or close that fails ends in channelInactive
final class Http1Connection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(Http1Connection.class);
    /** Heads and body parts that are read ahead before reading stops: 16 requests without bodies. */
    private static final int WAITING_MAX = 32;

    private static final int WAITING_BYTES_MAX = 64 << 10;
    private static final int SHORT_HEAD_BYTES = 4 << 10;

    /** The decoder keeps the buffer of its longest line, so a connection is closed after a longer head. */
    private static final int KEPT_HEAD_BYTES_MAX = 64 << 10;
    /**
     * How long an unwanted request body is drained after the response. Closing at once would reset the connection, and
     * the client could lose the response.
     */
    private static final int LINGER_MILLIS = 5_000;
    /** Like {@link #LINGER_MILLIS}, for a streamed upload, which may be of any length. Go uses the same value. */
    private static final int UPLOAD_LINGER_MILLIS = 500;

    /** How long reading may stop for pipelined requests. The response before them may be a watch, which never ends. */
    private static final int PIPELINE_WAIT_MILLIS = 5_000;

    @SuppressWarnings("ArrayRecordComponent") // passed through, never compared
    private record Part(
            byte[] bytes, boolean last, @Nullable Throwable failure) {}

    private final HttpSite site;
    private final Channel channel;
    private final @Nullable SSLSession session;
    private final RemoteSide remote;
    private final boolean probeOnly;
    /** The {@link HttpRequest} heads and body {@link Part}s that were read ahead. */
    private final Queue<Object> waiting = new ArrayDeque<>();

    private final PartialHead partial = new PartialHead();

    /** The charge for a partly received head. */
    private final Charge unserved;
    /**
     * The charge for {@link #waiting}. Its kind is WAITING, since the request ahead of it may be waiting for memory.
     */
    private final Charge readAhead;
    /** Closes a connection that is idle, or stalls in a head, between requests. */
    private final StallTimer timer;

    private @Nullable Turn turn;
    private @Nullable WebSocketSession webSocket;
    private long waitingBytes;
    /** The size of the longest oversized head. The decoder retains that buffer until the connection closes. */
    private long keptBytes;
    /** Whether the decoder is between a head and the end of its body. */
    private boolean inBody;
    /** Whether no further request will be served. */
    private boolean closing;

    private boolean advancing;

    Http1Connection(HttpSite site, Channel channel, @Nullable SSLSession session) {
        this.site = site;
        this.channel = channel;
        this.session = session;
        this.remote = new RemoteSide(site.listener(), channel, session);
        this.probeOnly = ProbeConnections.includes(channel);
        TransferLimits limits = site.limits();
        this.unserved = limits.charge(channel);
        this.readAhead = unserved.child(Charge.Kind.WAITING);
        this.timer = new StallTimer(
                channel.eventLoop(),
                () -> partial.bytes() > 0 ? limits.currentStallMillis() : limits.idleMillis(),
                () -> {
                    limits.meters().refused(partial.bytes() > 0 ? Limit.REQUEST_STALL : Limit.IDLE_TIME);
                    drop();
                });
        timer.restart();
    }

    HttpHeadersFactory headers() {
        return partial;
    }

    /** Called before the bytes of a read are decoded. */
    void received(int bytes) {
        if (webSocket != null) {
            webSocket.received(bytes);
        } else if (!inBody && (!closing || turn != null) && bytes > 0) {
            if (turn == null && partial.bytes() == 0) {
                timer.restart();
            }
            partial.received(bytes);
        }
    }

    /** Called after a read is decoded: charges what is buffered, and closes the connection if that does not fit. */
    void decoded() {
        if (!hold(unserved, keptBytes + partial.bytes()) || !hold(readAhead, waitingBytes)) {
            Refusals.reason(unserved, 0);
            drop();
        }
    }

    private static boolean hold(Charge charge, long bytes) {
        // A short head is let through, so that a health check gets as far as its handler.
        if (bytes <= SHORT_HEAD_BYTES) {
            charge.set(bytes);
            return true;
        }
        return charge.trySet(bytes) || charge.tryExtend(bytes - charge.bytes());
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        try {
            if (webSocket != null) {
                webSocket.frame(message);
            } else if (channel.isActive()) {
                enqueue(message);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
        advance();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        closing = true;
        waiting.clear();
        timer.cancel();
        unserved.close();
        if (turn != null) {
            turn.close(false);
            turn = null;
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.debug("closing an HTTP connection", cause);
        if (webSocket == null || !webSocket.violated(cause)) {
            drop();
        }
    }

    /** Closes after the response in progress, or at once if there is none. */
    void closeAfterResponse(ChannelHandlerContext outside, ChannelPromise promise) {
        if (turn == null || webSocket != null || !channel.isActive()) {
            outside.close(promise);
        } else {
            turn.keepAlive = false;
            channel.closeFuture().addListener(closed -> promise.trySuccess());
        }
    }

    private void enqueue(Object message) {
        if (message instanceof HttpRequest head) {
            if (probeOnly && !Router.isProbe(head)) {
                drop();
                return;
            }
            inBody = true;
            long size = RequestHead.size(head);
            if (head.decoderResult().isFailure() || size > KEPT_HEAD_BYTES_MAX) {
                keptBytes = Math.max(keptBytes, partial.bytes());
            }
            partial.completed();
            if (!closing) {
                waiting.add(head);
                waitingBytes += size;
            }
        }
        if (message instanceof HttpContent content) {
            inBody = !(content instanceof LastHttpContent);
            if (!closing) {
                byte[] bytes = ByteBufUtil.getBytes(content.content());
                waiting.add(new Part(bytes, !inBody, content.decoderResult().cause()));
                waitingBytes += bytes.length;
            }
        }
    }

    /**
     * Processes queued heads and parts. Guards against reentry, since a handler that responds at once calls it again.
     */
    private void advance() {
        if (advancing) {
            return;
        }
        advancing = true;
        try {
            while (!waiting.isEmpty() && (turn == null || waiting.element() instanceof Part)) {
                take(waiting.remove());
            }
        } finally {
            advancing = false;
        }
        unserved.set(Math.min(unserved.bytes(), keptBytes + partial.bytes()));
        readAhead.set(Math.min(readAhead.bytes(), waitingBytes));
        boolean full = waiting.size() >= WAITING_MAX || waitingBytes >= WAITING_BYTES_MAX;
        boolean paused = webSocket != null ? webSocket.paused() : (turn != null && turn.request.paused());
        channel.config().setAutoRead(closing || !(full || paused));
        if (full && turn != null && !turn.request.waits()) {
            turn.limitPipelineWait();
        }
    }

    private void take(Object message) {
        if (message instanceof HttpRequest head) {
            RequestHead taken = RequestHead.of(head);
            waitingBytes -= taken.size();
            timer.run(false);
            Turn next = new Turn(taken);
            turn = next;
            if (next.request.begin() && HttpUtil.is100ContinueExpected(head)) {
                context().writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
            }
        } else if (message instanceof Part part) {
            waitingBytes -= part.bytes.length;
            if (turn != null && part.failure != null) {
                turn.keepAlive = false;
                turn.request.malformed(part.failure);
            } else if (turn != null) {
                turn.request.part(part.bytes, part.last);
            }
        }
    }

    private ChannelHandlerContext context() {
        return channel.pipeline().context(this);
    }

    private void drop() {
        if (channel.isOpen()) {
            context().close();
        }
    }

    /** One request's use of the connection. */
    private final class Turn implements Transport {
        private final ChannelHandlerContext ctx = context();
        private final HttpRequest head;
        private final IncomingRequest request;
        private boolean keepAlive;
        private @Nullable SmallChunks smallChunks;
        private @Nullable Future<?> pipelineTimeout;

        Turn(RequestHead taken) {
            this.head = taken.message();
            this.keepAlive = !probeOnly
                    && head.decoderResult().isSuccess()
                    && HttpUtil.isKeepAlive(head)
                    && taken.size() <= KEPT_HEAD_BYTES_MAX;
            this.request = new IncomingRequest(site, this, taken);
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
        public void writeHead(HttpResponse response) {
            WebSocketSession upgraded = request.exchange().webSocket();
            if (upgraded != null) {
                keepAlive = false;
                ctx.write(response);
                ctx.write(LastHttpContent.EMPTY_LAST_CONTENT);
                webSocket = upgraded;
                partial.completed();
                waiting.clear();
                waitingBytes = 0;
                upgraded.start(ctx.pipeline());
                return;
            }
            boolean http10 = head.protocolVersion().equals(HttpVersion.HTTP_1_0);
            int status = response.status().code();
            boolean bodiless = status == 204 || status == 304 || head.method().equals(HttpMethod.HEAD);
            if (!bodiless && !HttpUtil.isContentLengthSet(response)) {
                if (http10) {
                    keepAlive = false;
                } else {
                    response.headers().set("Transfer-Encoding", HttpHeaderValues.CHUNKED);
                    // The encoder drops the body of some other statuses.
                    smallChunks = status == 200 ? SmallChunks.of(ctx.pipeline()) : null;
                }
            }
            keepAlive &= !bodyPending();
            if (!keepAlive) {
                response.headers().set("Connection", HttpHeaderValues.CLOSE);
            } else if (http10) {
                response.headers().set("Connection", HttpHeaderValues.KEEP_ALIVE);
            }
            ctx.write(response);
        }

        @Override
        public ChannelFuture writeBody(ByteBuf part, boolean last) {
            if (webSocket != null) {
                return ctx.write(part);
            }
            if (smallChunks != null && !last && SmallChunks.fits(part)) {
                return smallChunks.write(part);
            }
            return ctx.write(last ? new DefaultLastHttpContent(part) : new DefaultHttpContent(part));
        }

        @Override
        public void flush() {
            ctx.flush();
        }

        @Override
        public void responded() {
            turn = null;
            close(true);
            if (keepAlive) {
                timer.restart();
            } else {
                closing = true;
                waiting.clear();
                if (bodyPending()) {
                    // Deferred: a handler that responds inside begin() has not returned its upload yet.
                    ctx.executor().execute(this::linger);
                } else {
                    drop();
                }
            }
            advance();
        }

        @Override
        public void abort() {
            drop();
        }

        @Override
        public void resumeReading() {
            advance();
        }

        /**
         * Drops the pipelined requests after a timeout, so that reading resumes and a disconnect is noticed. Clients
         * repeat the requests that a closed connection leaves unanswered.
         */
        void limitPipelineWait() {
            if (pipelineTimeout == null) {
                pipelineTimeout =
                        ctx.executor().schedule(this::dropPipeline, PIPELINE_WAIT_MILLIS, TimeUnit.MILLISECONDS);
            }
        }

        private void dropPipeline() {
            if (webSocket == null) {
                site.limits().meters().refused(Limit.PIPELINE);
                keepAlive = false;
                closing = true;
                waiting.clear();
                waitingBytes = 0;
                advance();
            }
        }

        void close(boolean responded) {
            if (pipelineTimeout != null) {
                pipelineTimeout.cancel(false);
            }
            request.close(responded);
        }

        private void linger() {
            int millis = request.streamed() ? UPLOAD_LINGER_MILLIS : LINGER_MILLIS;
            ctx.executor().schedule(Http1Connection.this::drop, millis, TimeUnit.MILLISECONDS);
        }

        private boolean bodyPending() {
            if (head.decoderResult().isFailure()) {
                return head.decoderResult().cause() instanceof TooLongFrameException;
            }
            return !request.complete()
                    && (HttpUtil.isTransferEncodingChunked(head) || HttpUtil.getContentLength(head, 0L) > 0);
        }
    }
}
