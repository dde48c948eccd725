package dev.quoin.v3.call;

import dev.quoin.api.server.Caller;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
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
 * A call with one request. Its outcome arrives on any thread; the response leaves on the connection's event loop, and is counted in
 * the {@link ResponseBudget} until it is written.
 */
abstract class ResponseCall<Q, R> extends ServerCall.Listener<Q> implements ResponseBudget.Holder {
    static final Status NO_MEMORY = Statuses.of(MemberException.exhausted(
            "the member's memory for responses is used up by responses that clients have not read yet; try again"));

    private static final Logger LOG = LoggerFactory.getLogger(ResponseCall.class);

    final ServerCall<Q, R> call;
    final EventLoop loop;
    final ResponseBudget budget;
    final Caller caller;
    private final MemberSlot slot;
    private final boolean requiresLeader;
    private final @Nullable Deadline deadline = Context.current().getDeadline();
    private @Nullable Q request;
    private @Nullable PieceFlow<?> flow;
    private boolean ended;

    // Guarded by this. Most calls have a small response and never open an account.
    private ResponseBudget.@Nullable Account account;
    private boolean gone;

    ResponseCall(ServerCall<Q, R> call, Metadata headers, MemberSlot slot, EventLoop loop, ResponseBudget budget) {
        this.call = call;
        this.slot = slot;
        this.loop = loop;
        this.budget = budget;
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
        } else if (budget.overdrawn(this)) {
            end(NO_MEMORY);
        } else {
            try {
                begin(slot.require(requiresLeader), whole);
            } catch (MemberException e) {
                end(Statuses.of(e));
            }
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
        ResponseBudget.Account open;
        synchronized (this) {
            gone = true;
            open = account;
        }
        if (open != null) {
            open.close();
        }
    }

    @Override
    public final Object connection() {
        return call.getAttributes();
    }

    @Override
    public final void after(long millis, Runnable task) {
        loop.after(millis, task);
    }

    @Override
    public final void stalled() {
        loop.later(() -> {
            MessageWriter.reset(
                    call, Status.RESOURCE_EXHAUSTED.withDescription("the client does not read the response"));
            onCancel();
        });
    }

    @Override
    public final void starved() {
        loop.later(() -> {
            end(NO_MEMORY);
            onComplete();
        });
    }

    /** As {@link Reply#nanosLeft}; nobody waits for a call that is gone. */
    public final synchronized long nanosLeft() {
        if (gone) {
            return 0;
        }
        return deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.NANOSECONDS);
    }

    /** Any thread. */
    final synchronized ResponseBudget.Account account() {
        if (account == null) {
            account = budget.response(this);
            if (gone) {
                account.close();
            }
        }
        return account;
    }

    final boolean ended() {
        return ended;
    }

    final boolean isReady() {
        return call.isReady();
    }

    /** Sends the response in pieces, and ends the call after the last. */
    final <T> void flow(Pieces<T> pieces, PieceFlow.Sink<T> sink) {
        PieceFlow<T> begun = new PieceFlow<>(pieces, sink, this);
        flow = begun;
        call.setOnReadyThreshold(PieceFlow.READY_BYTES);
        begun.next();
    }

    /** Runs a step of this call. Where it throws, this call ends and no other. */
    final void guarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.atWarn().setCause(e).log("failed to send a response");
            Status status = e instanceof OutOfMemoryError ? NO_MEMORY : Status.INTERNAL.withDescription(e.toString());
            MessageWriter.reset(call, status);
            onCancel();
        }
    }

    final void end(Status status) {
        if (flow != null) {
            flow.close();
        }
        if (!ended) {
            ended = true;
            call.close(status, new Metadata());
        }
    }
}
