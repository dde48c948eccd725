package dev.quoin.v3.concurrency;

import dev.quoin.api.endpoint.CallContext;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.calls.member.CallHeaders;
import dev.quoin.calls.member.Statuses;
import dev.quoin.v3.call.EventLoop;
import dev.quoin.v3.call.EventLoops;
import dev.quoin.v3.call.MemberSlot;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A call with one request that is served through a {@link Session}. Confined to its event loop. */
abstract class SessionCall<Q, R> extends ServerCall.Listener<Q> {

    private static final Logger LOG = LoggerFactory.getLogger(SessionCall.class);

    final ServerCall<Q, R> call;
    final boolean requiresLeader;
    private final MemberSlot slot;
    private final EventLoop loop;
    private final Caller caller;
    private final Charge memory = CallContext.memory();
    private @Nullable Q request;
    private @Nullable Session session;
    private boolean headersSent;
    private boolean ended;

    SessionCall(ServerCall<Q, R> call, Metadata headers, MemberSlot slot, EventLoop loop) {
        this.call = call;
        this.slot = slot;
        this.loop = loop;
        this.caller = CallHeaders.caller(call, headers);
        this.requiresLeader = CallHeaders.requiresLeader(headers);
        // Two, so that a client that sends a second request is noticed.
        call.request(2);
    }

    /** A handler for a method with one response. */
    static <Q, R> ServerCallHandler<Q, R> unary(MemberSlot slot, BiFunction<Session, Q, CompletableFuture<R>> method) {
        EventLoops<EventLoop> loops = new EventLoops<>(loop -> loop);
        return (call, headers) -> new SessionCall<>(call, headers, slot, loops.current()) {
            @Override
            void serve(Session session, Q request) {
                then(method.apply(session, request), response -> {
                    send(response);
                    end(Status.OK);
                });
            }
        };
    }

    abstract void serve(Session session, Q request);

    /** Called once when the call is over, for whatever reason. */
    void released() {}

    @Override
    public final void onMessage(Q message) {
        if (request != null) {
            end(Status.INTERNAL.withDescription("Too many requests"));
        }
        request = message;
    }

    @Override
    public final void onHalfClose() {
        Q whole = request;
        if (whole == null) {
            end(Status.INTERNAL.withDescription("Half-closed without a request"));
        } else if (!ended) {
            try {
                Session opened = new Session(slot.require(requiresLeader), caller, loop, memory);
                session = opened;
                serve(opened, whole);
            } catch (MemberException e) {
                end(Statuses.of(e));
            }
        }
    }

    @Override
    public final void onCancel() {
        if (!ended) {
            release();
        }
    }

    /** Continues with a step's result unless the call has ended; a failure of either ends the call. */
    final <T> void then(CompletableFuture<T> step, Consumer<T> next) {
        var unused = step.thenAccept(result -> {
                    if (!ended) {
                        next.accept(result);
                    }
                })
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        end(status(failure));
                    }
                });
    }

    final void send(R response) {
        if (!headersSent) {
            headersSent = true;
            call.sendHeaders(new Metadata());
        }
        call.sendMessage(response);
    }

    final void end(Status status) {
        if (!ended) {
            release();
            call.close(status, new Metadata());
        }
    }

    private void release() {
        ended = true;
        released();
        if (session != null) {
            session.cancel();
        }
    }

    /**
     * etcd serves these calls through an embedded client, which keeps the text of an error but loses its code. An error that etcd
     * does not have, such as a filter's, keeps both.
     */
    private static Status status(Throwable thrown) {
        Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        if (!(cause instanceof MemberException failure)) {
            LOG.error("lock or election request failed", thrown);
            return Status.INTERNAL.withDescription("internal error; see the member's log");
        }
        boolean refusedAtTheEdge = failure.text().startsWith(EtcdError.STOPPED.text())
                || failure.text().equals(EtcdError.NOT_FOR_LEARNER.text());
        boolean etcds =
                Stream.of(EtcdError.values()).anyMatch(error -> failure.text().startsWith(error.text()));
        return refusedAtTheEdge || !etcds ? Statuses.of(failure) : Status.UNKNOWN.withDescription(failure.text());
    }
}
