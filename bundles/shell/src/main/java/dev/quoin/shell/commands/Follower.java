package dev.quoin.shell.commands;

import dev.quoin.rpc.admin.FollowRequest;
import dev.quoin.rpc.admin.OperationEvent;
import dev.quoin.rpc.grpc.admin.AdminGrpc;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Begins an operation and shows it to its end. Where the bundle behind the socket is itself replaced, the connection ends and
 * the operation does not: it is asked for again. A member that was restarted knows nothing of it, and the end of another
 * operation there is not taken for its end.
 */
public final class Follower {
    private static final int AWAY_SECONDS_MAX = 60;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Supplier<Connection> member;
    private final ProgressView view;

    /** The operation's name, from its first event on. */
    private @Nullable String followed;

    public Follower(Supplier<Connection> member, ProgressView view) {
        this.member = member;
        this.view = view;
    }

    /** Returns the last event. */
    public OperationEvent run(Function<AdminGrpc.AdminBlockingStub, Iterator<OperationEvent>> beginning)
            throws AdminException {
        OperationEvent end = once(beginning);
        if (end == null) {
            view.remark("connection lost; retrying for up to " + AWAY_SECONDS_MAX + " s");
        }
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(AWAY_SECONDS_MAX);
        while (end == null) {
            if (System.nanoTime() > limit) {
                throw new AdminException("the member is not responding\nCheck its log.");
            }
            LockSupport.parkNanos(PAUSE_NANOS);
            end = once(stub -> stub.follow(FollowRequest.getDefaultInstance()));
        }
        return end;
    }

    /** The last event, or null where the connection ended before it. */
    private @Nullable OperationEvent once(Function<AdminGrpc.AdminBlockingStub, Iterator<OperationEvent>> call)
            throws AdminException {
        try (Connection connection = member.get()) {
            Iterator<OperationEvent> events = call.apply(connection.operations());
            while (events.hasNext()) {
                OperationEvent event = events.next();
                if (followed != null && !followed.equals(event.getOperation())) {
                    throw forgotten();
                }
                followed = event.getOperation();
                view.show(event);
                if (event.getOutcome() != OperationEvent.Outcome.UNDER_WAY) {
                    return event;
                }
            }
            return null;
        } catch (StatusRuntimeException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw new AdminException(
                        "interrupted. The operation continues; 'quoin follow' shows it, 'quoin cancel' cancels it.", e);
            }
            Status.Code code = e.getStatus().getCode();
            if (followed != null && code == Status.Code.NOT_FOUND) {
                throw forgotten();
            }
            // gRPC says UNKNOWN where a write is the first to notice a lost connection.
            boolean lost = code == Status.Code.UNAVAILABLE || e.getCause() instanceof IOException;
            if (followed != null && (lost || code == Status.Code.CANCELLED)) {
                return null;
            }
            throw Refusals.explain(e);
        }
    }

    private AdminException forgotten() {
        return new AdminException("the member is back but has no record of '" + followed + "'\nCheck quoin status"
                + " and the member's log.");
    }
}
