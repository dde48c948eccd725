package dev.quoin.endpoint.grpc;

import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.calls.CallKind;
import dev.quoin.calls.CallMemory;
import dev.quoin.calls.CallMemory.Outcome;
import dev.quoin.calls.Refusals;
import dev.quoin.endpoint.connection.Drain;
import dev.quoin.endpoint.connection.HostDelays;
import dev.quoin.endpoint.connection.Limit;
import dev.quoin.endpoint.connection.Spool;
import dev.quoin.endpoint.connection.TransferLimits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import java.io.IOException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Charges the messages of one gRPC stream to the memory budget. A message reaches grpc-java only when all of it is
 * charged. Until then its frames are queued here and the stream's window stays closed, without a timeout, while the
 * connection's other streams continue, unless it has to use the {@link Spool}. Confined to the connection's event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a write that fails closes its stream or the connection
final class ChargedStream {
    private static final Logger LOG = LoggerFactory.getLogger(ChargedStream.class);

    /** The heap overhead of one queued frame or pending write. */
    static final int FRAME_BYTES = 256;

    /**
     * A frame retains the whole buffer that it was read into, so it is copied if the buffer is this many times larger.
     */
    private static final int BUFFER_RATIO_MAX = 4;

    private final ChargedStreams connection;
    private final ChannelHandlerContext ctx;
    private final Http2Stream stream;
    private final CallKind kind;
    private final CallMemory memory;
    private final MessageBounds bounds;
    private final Drain.@Nullable Entry inFlight;

    private @Nullable UnreadInput unread;
    private @Nullable Future<?> spoolCheck;
    private boolean waits;

    /** Whether the wait is for the first unread frame, and not for the call itself. */
    private boolean waitsForFrame;

    private @Nullable Charge output;
    private int extraWindow;
    private long progress;
    private int idleTicks;
    private int excusedTicks;
    private boolean refused;
    private boolean timedOut;
    private boolean closed;

    ChargedStream(
            ChargedStreams connection,
            ChannelHandlerContext ctx,
            Http2Stream stream,
            CallKind kind,
            CallMemory memory,
            Drain.@Nullable Entry inFlight) {
        this.inFlight = inFlight;
        this.connection = connection;
        this.ctx = ctx;
        this.stream = stream;
        this.kind = kind;
        this.memory = memory;
        this.bounds = new MessageBounds(connection.messageBytesMax, memory);
    }

    /** Charges the call itself. Returns false if it is refused. */
    boolean admit(long headerBytes) {
        long bytes = CallMemory.callBytes(headerBytes);
        proceeds(memory.admit(bytes, this::granted), memory.call(), bytes);
        return !refused;
    }

    void data(ByteBuf data, boolean last) throws Http2Exception {
        if (refused) {
            return;
        }
        progress += data.readableBytes();
        if (!waits && charge(data)) {
            pass(data, last);
        } else if (!refused) {
            keep(data, last);
        }
    }

    /** Returns false if the frame has to wait, or the stream is refused. */
    private boolean charge(ByteBuf data) {
        boolean surplus = kind.oneRequest() && bounds.anyWhole();
        boolean within = bounds.withinMessage();
        long wanted = bounds.advance(data);
        Charge messages = memory.messages();
        if (wanted == 0 || (within && wanted <= MessageBounds.FRAME_BYTES && messages.tryExtend(wanted))) {
            return true;
        }
        if (surplus) {
            // A second request is a protocol error. It must not wait: the call may be waiting to decode the first.
            return proceeds(messages.tryAdd(wanted) ? Outcome.CHARGED : Outcome.REFUSED, messages, wanted);
        }
        waitsForFrame = !proceeds(memory.charge(wanted, this::granted), messages, wanted);
        return !waitsForFrame;
    }

    private boolean proceeds(Outcome outcome, Charge charge, long wanted) {
        if (outcome == Outcome.REFUSED) {
            refuse(Refusals.reason(charge, wanted));
        } else if (outcome == Outcome.WAITS) {
            waits = true;
            connection.windows.waitBegan(ctx);
        }
        return outcome == Outcome.CHARGED;
    }

    private void endWait() {
        if (waits) {
            waits = false;
            connection.windows.waitEnded();
        }
    }

    private void keep(ByteBuf data, boolean last) {
        if (unread == null) {
            unread = new UnreadInput(memory.call().child(Charge.Kind.WAITING));
        }
        if (unread.isSpooling()) {
            connection.limits.delays().record(ctx.channel());
        }
        try {
            if (unread.add(data, last)) {
                spoolIfNeeded();
            } else {
                refuseForMemory();
            }
        } catch (IOException e) {
            refuseForMemory();
        }
    }

    /** Lets the client send the rest of a waiting message to the spool, or checks again later. */
    private void spoolIfNeeded() {
        UnreadInput input = unread;
        if (refused || closed || !waitsForFrame || input == null || input.isSpooling()) {
            return;
        }
        long rest = bounds.missing() - input.bytesAfterFirstFrame();
        if (rest < Spool.REQUEST_BYTES_MIN) {
            return;
        }
        Spool spool = connection.limits.spool();
        if ((spool.isNeeded() || input.crowdsOthers()) && input.spool(spool, rest)) {
            try {
                changeWindow((int) Math.max(0, connection.windows.unread(stream) + rest - extraWindow));
            } catch (Http2Exception e) {
                connection.handler.onError(ctx, false, e);
            }
        } else if (connection.isBlocked()) {
            // Otherwise the calls that this one holds up inside a proxy would time out.
            connection.limits.meters().refused(Limit.SPOOL);
            refuseForMemory();
        } else if (spoolCheck == null && !ctx.executor().isShuttingDown()) {
            spoolCheck = ctx.executor().schedule(this::checkSpool, Spool.POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void checkSpool() {
        spoolCheck = null;
        connection.checkSilence();
        int window = extraWindow;
        spoolIfNeeded();
        if (extraWindow != window) {
            connection.handler.flush(ctx);
        }
    }

    private void refuseForMemory() {
        refuse(Refusals.reason(memory.messages(), 0));
    }

    /** Called, on any thread, when the memory that the stream waits for has been charged. */
    private void granted() {
        if (!ctx.executor().isShuttingDown()) {
            ctx.executor().execute(this::readOn);
        }
    }

    private void readOn() {
        endWait();
        // The stall checks may have stopped during the wait, and a stalled client sends nothing to restart them.
        connection.watch();
        UnreadInput input = unread;
        if (input == null) {
            return;
        }
        try {
            for (var frame = input.peek();
                    frame != null && (waitsForFrame || charge(frame.data()));
                    frame = input.peek()) {
                waitsForFrame = false;
                input.remove();
                pass(frame.data(), frame.last());
            }
            spoolIfNeeded();
            connection.handler.flush(ctx);
        } catch (IOException e) {
            refuseForMemory();
        } catch (Http2Exception e) {
            connection.handler.onError(ctx, false, e);
        }
    }

    private void pass(ByteBuf data, boolean last) throws Http2Exception {
        boolean within = bounds.withinMessage();
        if (within) {
            connection.receiving(this);
        }
        // Once a message is charged, the window opens for all of its rest, which saves window updates.
        if (within && extraWindow == 0 && bounds.missing() > connection.windows.streamBytes()) {
            changeWindow((int) bounds.missing());
        } else if (!within && extraWindow > 0) {
            changeWindow(-extraWindow);
        }
        boolean stays = within || !kind.oneRequest() || connection.services.holdsCalls();
        ByteBuf buffer = data.unwrap();
        boolean wasteful = stays && buffer != null && buffer.capacity() / BUFFER_RATIO_MAX > data.readableBytes();
        connection.grpc().onDataRead(ctx, stream.id(), wasteful ? copy(data) : data, 0, last);
    }

    private void changeWindow(int bytes) throws Http2Exception {
        extraWindow += bytes;
        connection.windows.change(stream, bytes);
    }

    /** Copies to the heap, so that the copy needs no release. */
    static ByteBuf copy(ByteBuf data) {
        return Unpooled.wrappedBuffer(ByteBufUtil.getBytes(data));
    }

    /** Charges a write until the socket has taken it. */
    void writing(int bytes, ChannelPromise promise) {
        if (output == null) {
            output = memory.call().child(Charge.Kind.RESPONSE);
        }
        Charge unsent = output;
        unsent.add(bytes + FRAME_BYTES);
        memory.sent(bytes);
        promise.addListener(written -> {
            unsent.add(-bytes - FRAME_BYTES);
            progress += bytes;
            connection.read(bytes);
        });
        connection.watch();
        if (kind.lasting() && unsent.bytes() > MemoryBudget.SMALL_BYTES && unsent.isOverdrawn()) {
            // A streaming service keeps writing to a client that does not read, so the stream has to end.
            refuse(unsent.dropped());
        }
    }

    void progressed(int bytes) {
        progress += bytes;
    }

    /** Whether a message has its memory, and the client could send the rest of it. */
    boolean awaitsRestOfMessage() {
        return !closed && !waits && bounds.withinMessage() && connection.windows.isOpen(stream);
    }

    /**
     * Ends the stream if it has stalled for too long. Returns whether it needs another tick.
     *
     * @param isShort whether the memory budget is short
     * @param connectionRead the bytes that the client has read on the connection since the last tick
     * @param connectionReceived the bytes that the client has sent on it since the last tick
     * @param delayed whether this member has kept the client's host waiting since then
     */
    boolean tick(boolean isShort, long connectionRead, long connectionReceived, boolean delayed) {
        if (refused) {
            return false;
        }
        // Releases what is left of the service's charge: a compressed response is shorter than was charged.
        memory.sent(Long.MAX_VALUE);
        boolean writes = hasOutput();
        boolean reads = !waits
                && stream.state().remoteSideOpen()
                && (bounds.withinMessage()
                        || kind.oneRequest()
                        || !stream.state().localSideOpen());
        // A stream with an open window is only waiting for its turn on the connection.
        boolean hasWindow = writes && connection.hasSendWindow(stream);
        if (hasWindow) {
            progress += connectionRead;
        }
        if (reads && !writes && !bounds.withinMessage()) {
            progress += connectionReceived;
        }
        // The client cannot send while the service does not read.
        boolean heldBack = reads && !writes && stream.state().localSideOpen() && !connection.windows.isOpen(stream);
        if (!(writes || reads) || heldBack || progress >= (isShort ? TransferLimits.PROGRESS_BYTES_MIN : 1)) {
            progress = 0;
            idleTicks = 0;
            excusedTicks = 0;
            return writes || reads;
        }
        boolean excused = delayed && excusedTicks < HostDelays.EXCUSED_SECONDS_MAX;
        if (!kind.lasting() || (reads && bounds.withinMessage())) {
            connection.stalled(excused ? 0 : idleTicks + 1);
        }
        if (excused || (hasWindow && connection.excusesFullSocket(excusedTicks))) {
            excusedTicks++;
            return true;
        }
        // As in etcd, a client may pause in a request or leave a watch unread, unless the budget is short.
        long timeout = isShort
                ? TransferLimits.SHORT_STALL_MILLIS
                : writes && kind.oneRequest() ? connection.limits.stallMillis() : Long.MAX_VALUE;
        if (millis(++idleTicks) >= timeout) {
            timedOut = true;
            connection.limits.meters().refused(writes ? Limit.RESPONSE_STALL : Limit.REQUEST_STALL);
            LOG.debug(
                    "resetting a call of {}, which makes no progress",
                    ctx.channel().remoteAddress());
            refuse(
                    writes
                            ? memory.call().dropped()
                            : Refusals.reason(memory.call(), 0) + ": timed out reading the request");
        }
        return true;
    }

    private static long millis(int ticks) {
        return (long) ticks * ChargedStreams.TICK_MILLIS;
    }

    private boolean hasOutput() {
        return output != null && output.bytes() > 0;
    }

    void closed() {
        closed = true;
        endWait();
        discardInput();
        memory.close();
        if (inFlight != null) {
            inFlight.end();
        }
        if (bounds.isTooLarge()) {
            connection.limits.meters().refused(Limit.REQUEST_SIZE);
        }
    }

    private void discardInput() {
        if (unread != null) {
            unread.discard();
        }
        if (spoolCheck != null) {
            spoolCheck.cancel(false);
        }
    }

    /** Ends the call in a later task, because the decoder may be in the middle of a frame of this stream. */
    void refuse(String reason) {
        if (!refused) {
            refused = true;
            discardInput();
            ctx.executor().execute(() -> end(reason));
        }
    }

    private void end(String reason) {
        if (!closed) {
            boolean served = output != null || stream.isHeadersSent();
            new CallRefusal(reason, served || timedOut || !kind.oneRequest(), hasOutput())
                    .send(connection, ctx, stream);
        }
    }
}
