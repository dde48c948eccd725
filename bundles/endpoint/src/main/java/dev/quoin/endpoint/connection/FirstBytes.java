package dev.quoin.endpoint.connection;

import dev.quoin.calls.ReadinessGate;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.List;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a new connection's protocol. After the TLS handshake and the certificate checks, it reads the first bytes:
 * HTTP/2 begins with {@code PRI}, which no HTTP/1.1 method does. It then installs that protocol's handlers and removes
 * itself.
 *
 * <p>While the member starts, HTTP/2 is set up only once the client sends a request. A gRPC client sends none before it
 * has the server's SETTINGS, so it keeps using the other members, as it does while etcd starts. HTTP clients do not
 * wait for SETTINGS.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a close that fails leaves nothing to do
public final class FirstBytes extends ByteToMessageDecoder {
    private static final Logger LOG = LoggerFactory.getLogger(FirstBytes.class);
    private static final byte[] HTTP2 = {'P', 'R', 'I'};
    private static final int SILENCE_MILLIS_MAX = 60_000;
    private static final int HANDSHAKE_MILLIS_MAX = 10_000;
    private static final int PREFACE_BYTES =
            Http2CodecUtil.connectionPrefaceBuf().readableBytes();

    /** More than any client sends before its first request. */
    private static final int SETUP_BYTES_MAX = 1 << 10;

    private final Protocols protocols;
    private final @Nullable TlsAdmission admission;
    private final ConnectionLimit connections;
    private boolean admitted;
    private @Nullable SSLSession session;
    private @Nullable StallTimer silence;
    private boolean handshaking;
    private ReadinessGate.@Nullable Waiter waiter;

    /** @param admission null on a listener without TLS */
    public FirstBytes(Protocols protocols, @Nullable TlsAdmission admission, ConnectionLimit connections) {
        this.protocols = protocols;
        this.admission = admission;
        this.connections = connections;
        this.admitted = admission == null;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        connections.admit(ctx.channel());
        handshaking = admission != null && !admission.optional();
        silence = new StallTimer(
                ctx.executor(), () -> handshaking ? HANDSHAKE_MILLIS_MAX : SILENCE_MILLIS_MAX, () -> timedOut(ctx));
        silence.restart();
        if (admission != null) {
            ctx.pipeline().addBefore(ctx.name(), null, admission.firstHandler(ctx, () -> admitted = true));
        }
    }

    private void timedOut(ChannelHandlerContext ctx) {
        // A connection at the gate waits for the member.
        if (waiter == null) {
            connections.meters().refused(Limit.HANDSHAKE_TIME);
            if (handshaking && admission != null) {
                admission.logRejection(ctx, "handshake timed out after " + HANDSHAKE_MILLIS_MAX + "ms");
            }
            ctx.pipeline().firstContext().close();
        }
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) {
        if (silence != null) {
            silence.cancel();
        }
        if (waiter != null) {
            waiter.cancel();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (admission != null && event instanceof SslHandshakeCompletionEvent handshake) {
            handshaking = false;
            if (handshake.isSuccess()) {
                SSLSession established =
                        ctx.pipeline().get(SslHandler.class).engine().getSession();
                admission.judge(ctx, established, connections.meters(), refusal -> admit(ctx, established, refusal));
            } else {
                admission.logFailure(ctx, handshake.cause());
                ctx.close();
            }
        }
        super.userEventTriggered(ctx, event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        // userEventTriggered has logged a failed handshake; the TLS decoder raises the same exception here.
        LOG.debug("closing a connection before its first request", cause);
        ctx.close();
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (!admitted) {
            return;
        }
        int seen = Math.min(in.readableBytes(), HTTP2.length);
        for (int i = 0; i < seen; i++) {
            if (in.getByte(in.readerIndex() + i) != HTTP2[i]) {
                http1(ctx, in);
                return;
            }
        }
        if (seen == HTTP2.length) {
            http2(ctx, in);
        }
    }

    private void admit(ChannelHandlerContext ctx, SSLSession established, @Nullable String refusal) {
        if (refusal != null && admission != null) {
            admission.logRejection(ctx, refusal);
            ctx.close();
            return;
        }
        admitted = true;
        session = established;
        if (admission != null) {
            admission.tls().connections().add(ctx.channel(), established);
        }
        decodeAgain(ctx);
    }

    private void decodeAgain(ChannelHandlerContext ctx) {
        try {
            channelRead(ctx, Unpooled.EMPTY_BUFFER);
        } catch (Exception e) {
            ctx.fireExceptionCaught(e);
        }
    }

    private void http2(ChannelHandlerContext ctx, ByteBuf in) {
        if (!protocols.http2() || ProbeConnections.includes(ctx.channel())) {
            refuse(ctx, in);
            return;
        }
        ReadinessGate gate = protocols.gate();
        if (gate == null || !gate.closedToConnections() || hasRequest(in)) {
            protocols.startHttp2(ctx, session);
            ctx.pipeline().remove(this);
        } else if (waiter == null) {
            waiter = gate.hold(ctx.executor(), gate::closedToConnections, () -> {
                waiter = null;
                decodeAgain(ctx);
            });
        }
    }

    /** Whether a HEADERS frame has begun after the connection preface. */
    private static boolean hasRequest(ByteBuf in) {
        int at = in.readerIndex() + PREFACE_BYTES;
        while (at + Http2CodecUtil.FRAME_HEADER_LENGTH <= in.writerIndex()) {
            if (in.getByte(at + 3) == Http2FrameTypes.HEADERS) {
                return true;
            }
            at += Http2CodecUtil.FRAME_HEADER_LENGTH + in.getUnsignedMedium(at);
        }
        return in.readableBytes() > SETUP_BYTES_MAX;
    }

    private void http1(ChannelHandlerContext ctx, ByteBuf in) {
        if (!protocols.http1()) {
            refuse(ctx, in);
            return;
        }
        // grpc-java's handlers after this one would buffer every write until HTTP/2 begins, so remove them.
        ChannelPipeline pipeline = ctx.pipeline();
        for (ChannelHandler last = pipeline.last(); last != this; last = pipeline.last()) {
            pipeline.removeLast();
        }
        protocols.startHttp1(ctx, session);
        pipeline.remove(this);
    }

    private static void refuse(ChannelHandlerContext ctx, ByteBuf in) {
        in.skipBytes(in.readableBytes());
        ctx.close();
    }
}
