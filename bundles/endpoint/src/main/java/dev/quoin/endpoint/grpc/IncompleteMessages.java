package dev.quoin.endpoint.grpc;

import dev.quoin.calls.ReadinessGate;
import dev.quoin.calls.ServiceTable;
import dev.quoin.endpoint.connection.Reservation;
import dev.quoin.endpoint.connection.StallTimer;
import dev.quoin.endpoint.connection.TransferLimits;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes of gRPC request messages that have not arrived whole, or whose call waits at the gate. grpc-java keeps them in direct memory, which the
 * peer connections need too, and limits neither their number nor their time. Confined to the connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a write that fails closes its stream or the connection
final class IncompleteMessages extends Http2FrameListenerDecorator {
    /** A flag and a length stand before each message. */
    private static final int PREFIX_BYTES = 5;

    /** The objects that keep a frame: a client may send one byte at a time. */
    private static final int FRAME_OVERHEAD_BYTES = 128;

    private final Http2ConnectionHandler handler;
    private final TransferLimits limits;
    private final ServiceTable services;
    private final Http2Connection.PropertyKey key;

    private IncompleteMessages(Http2ConnectionHandler handler, TransferLimits limits, ServiceTable services) {
        super(handler.decoder().frameListener());
        this.services = services;
        this.handler = handler;
        this.limits = limits;
        this.key = handler.connection().newKey();
    }

    /** Puts a counter before the handler's listener. */
    static void install(Http2ConnectionHandler handler, TransferLimits limits, ServiceTable services) {
        IncompleteMessages counter = new IncompleteMessages(handler, limits, services);
        handler.decoder().frameListener(counter);
        handler.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                Position position = stream.removeProperty(counter.key);
                if (position != null) {
                    position.close();
                }
            }
        });
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean last)
            throws Http2Exception {
        Http2Stream stream = handler.connection().stream(id);
        Position position = stream.getProperty(key);
        if (position == null && (!isOneMessage(data) || services.holdsCalls())) {
            position = new Position(ctx, stream);
            stream.setProperty(key, position);
        }
        if (position != null && !position.advance(data)) {
            return data.readableBytes() + padding;
        }
        return super.onDataRead(ctx, id, data, padding, last);
    }

    private static boolean isOneMessage(ByteBuf data) {
        int size = data.readableBytes();
        return size == 0 || (size >= PREFIX_BYTES && data.getInt(data.readerIndex() + 1) == size - PREFIX_BYTES);
    }

    /** Where a stream is in its current message. */
    private final class Position {
        private final ChannelHandlerContext ctx;
        private final Http2Stream stream;
        private final Reservation held = new Reservation(limits.requests());
        private final StallTimer timer;
        private ReadinessGate.@Nullable Waiter waiter;
        private int prefixSeen;
        private long missing;
        private boolean refused;

        Position(ChannelHandlerContext ctx, Http2Stream stream) {
            this.ctx = ctx;
            this.stream = stream;
            // A call that is not reading stalls its client too, so time counts only while others need the memory.
            this.timer = new StallTimer(
                    ctx.executor(),
                    () -> limits.requests().scarce() ? limits.stallMillis(limits.requests()) : Long.MAX_VALUE,
                    () -> refuse(Status.Code.RESOURCE_EXHAUSTED, "timed out reading the request"));
        }

        /** Returns false if the call is refused. */
        boolean advance(ByteBuf data) {
            if (refused) {
                return false;
            }
            if (services.holdsCalls() && !waitAtGate(data.readableBytes())) {
                refuse(Status.Code.UNAVAILABLE, ReadinessGate.FULL);
                return false;
            }
            int begun = data.readerIndex();
            for (int at = begun; at < data.writerIndex(); ) {
                if (prefixSeen < PREFIX_BYTES) {
                    missing = prefixSeen == 0 ? 0 : (missing << 8) | data.getUnsignedByte(at);
                    prefixSeen++;
                    at++;
                } else {
                    int taken = (int) Math.min(missing, data.writerIndex() - at);
                    missing -= taken;
                    at += taken;
                }
                if (prefixSeen == PREFIX_BYTES && missing == 0) {
                    prefixSeen = 0;
                    begun = at;
                    release();
                }
            }
            if (prefixSeen > 0) {
                timer.restart();
                if (!held.grow(data.writerIndex() - begun)) {
                    refuse(Status.Code.RESOURCE_EXHAUSTED, "too many large requests are being received; try again");
                }
            }
            return !refused;
        }

        /** Counts bytes until the gate opens; false if there is no room. */
        private boolean waitAtGate(int bytes) {
            if (waiter == null) {
                waiter = services.gate().hold(ctx.executor(), 0, services::holdsCalls, () -> waiter = null);
            }
            return waiter != null && waiter.grow(bytes + FRAME_OVERHEAD_BYTES);
        }

        void close() {
            release();
            if (waiter != null) {
                waiter.cancel();
            }
        }

        private void release() {
            timer.cancel();
            held.release();
        }

        /** Later, because the decoder may be in the middle of a frame of this stream. */
        private void refuse(Status.Code code, String reason) {
            refused = true;
            close();
            ctx.executor().execute(() -> {
                if (stream.getProperty(key) == null) {
                    return;
                }
                try {
                    // To grpc-java the client has cancelled the call.
                    listener.onRstStreamRead(ctx, stream.id(), Http2Error.CANCEL.code());
                    if (stream.state().localSideOpen()) {
                        handler.encoder()
                                .writeHeaders(ctx, stream.id(), trailers(code, reason), 0, true, ctx.newPromise());
                    }
                    handler.resetStream(ctx, stream.id(), Http2Error.NO_ERROR.code(), ctx.newPromise());
                    handler.flush(ctx);
                } catch (Http2Exception e) {
                    handler.onError(ctx, false, e);
                }
            });
        }

        private Http2Headers trailers(Status.Code code, String reason) {
            Http2Headers trailers = new DefaultHttp2Headers();
            if (!stream.isHeadersSent()) {
                trailers.status("200").set("content-type", "application/grpc");
            }
            return trailers.setInt("grpc-status", code.value()).set("grpc-message", reason);
        }
    }
}
