package dev.quoin.v3.call;

import dev.quoin.api.endpoint.CallContext;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import dev.quoin.calls.member.CallHeaders;
import dev.quoin.calls.member.Statuses;
import dev.quoin.calls.stream.TransportStream;
import dev.quoin.common.errors.SafeCaller;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call with one request. Its outcome arrives on any thread; the response leaves on the connection's event loop. The request
 * stays charged until the member has answered, also if its client has left.
 */
abstract class ResponseCall<Q, R> extends ServerCall.Listener<Q> {

    private static final Logger LOG = LoggerFactory.getLogger(ResponseCall.class);
    private static final Threshold WHOLE_BYTES_MAX = Threshold.bytes("whole-response", 32 << 20);

    final ServerCall<Q, R> call;
    final EventLoop loop;

    final Caller caller;
    private final MemberSlot slot;
    private final Charge memory = CallContext.memory();
    private final boolean requiresLeader;
    private final @Nullable Deadline deadline = Context.current().getDeadline();
    private @Nullable Q request;
    private @Nullable PieceFlow<?> flow;
    private boolean ended;

    // Guarded by this. Most calls have a small response, which needs no charge.
    private @Nullable Charge response;
    private boolean gone;
    private boolean answered;

    ResponseCall(ServerCall<Q, R> call, Metadata headers, MemberSlot slot, EventLoop loop) {
        this.call = call;
        this.slot = slot;
        this.loop = loop;

        this.caller = CallHeaders.caller(call, headers);
        this.requiresLeader = CallHeaders.requiresLeader(headers);
    }

    /** Hands the request to the member. */
    abstract void begin(Member member, Q whole) throws MemberException;

    @Override
    public final void onMessage(Q message) {
        if (request != null) {
            end(Status.INTERNAL.withDescription("Too many requests"));
            return;
        }
        request = message;
    }

    @Override
    public final void onHalfClose() {
        Q whole = request;
        if (ended) {
            return;
        }
        if (whole == null) {
            end(Status.INTERNAL.withDescription("Half-closed without a request"));
        } else {
            memory.retain();
            SafeCaller.cleanUpOnFailure(() -> beginOrRefuse(whole), this::answered);
        }
    }

    private void beginOrRefuse(Q whole) {
        try {
            begin(slot.require(requiresLeader), whole);
        } catch (MemberException e) {
            answered();
            end(Statuses.of(e));
        }
    }

    @Override
    public final void onReady() {
        PieceFlow<?> flowing = flow;
        if (flowing != null) {
            guarded(flowing::ready);
        }
    }

    @Override
    public final void onCancel() {
        ended = true;
        onComplete();
    }

    @Override
    public final void onComplete() {
        if (flow != null) {
            flow.close();
        }
        Charge open;
        synchronized (this) {
            gone = true;
            open = response;
        }
        if (open != null) {
            open.close();
        }
    }

    /** Releases the member's hold on the request's memory charge. Any thread may call it, also repeatedly. */
    final void answered() {
        synchronized (this) {
            if (answered) {
                return;
            }
            answered = true;
        }
        memory.release();
    }

    /** As {@link Reply#nanosLeft}, except that a call that has ended has no time left. */
    public final synchronized long nanosLeft() {
        if (gone) {
            return 0;
        }
        return deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.NANOSECONDS);
    }

    /** Returns the charge that covers the response until it is handed to the endpoint. Any thread may call it. */
    final Charge responseMemory() {
        Charge open;
        boolean over;
        synchronized (this) {
            if (response == null) {
                response = memory.child(Charge.Kind.RESPONSE);
            }
            open = response;
            over = gone;
        }
        if (over) {
            open.close();
        }
        return open;
    }

    /** Returns the size above which a response is sent in pieces, if that is possible. */
    final long wholeBytesMax() {
        return Math.min(WHOLE_BYTES_MAX.get(), memory.budget().limit() / 16);
    }

    /** Opens a charge for a response that is built and waits for memory to be sent in. */
    final Charge waitingMemory() {
        return memory.child(Charge.Kind.WAITING);
    }

    /** Runs a step on the loop once the budget has granted {@code bytes} for the response, unless the call ends first. */
    final void whenCharged(long bytes, Runnable step) {
        Charge open = responseMemory();
        open.set(0);
        Runnable later = () -> loop.later(() -> guarded(step));
        if (open.addOrWait(bytes, later)) {
            later.run();
        }
    }

    final boolean ended() {
        return ended;
    }

    final boolean isReady() {
        return call.isReady();
    }

    /** Returns the flow that sends the response in pieces, and ends the call after the last. The caller begins it. */
    final <T> PieceFlow<T> flow(Pieces<T> pieces, PieceFlow.Sink<T> sink) {
        PieceFlow<T> begun = new PieceFlow<>(pieces, sink, this);
        flow = begun;
        call.setOnReadyThreshold(PieceFlow.READY_BYTES.get());
        return begun;
    }

    /** Runs a step of this call. If the step throws, only this call fails. */
    final void guarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.atWarn().setCause(e).log("failed to send a response");
            Status status = e instanceof OutOfMemoryError
                    ? Status.UNKNOWN.withDescription(memory.dropped())
                    : Status.INTERNAL.withDescription(e.toString());
            if (ended) {
                // Closing the call may be what has failed.
                reset(status);
            } else {
                guarded(() -> end(status));
            }
        }
    }

    /** Ends the call at once. The client sees it as canceled, and etcd's Go client then repeats it, even if it is a write. */
    final void reset(Status status) {
        TransportStream.reset(call, status);
        onCancel();
    }

    final void end(Status status) {
        boolean open = !ended;
        ended = true;
        if (flow != null) {
            flow.close();
        }
        if (open) {
            call.close(status, new Metadata());
        }
    }
}
