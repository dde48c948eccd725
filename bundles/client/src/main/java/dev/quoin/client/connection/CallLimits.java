package dev.quoin.client.connection;

import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Deadline;
import io.grpc.Status;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The deadline and the gRPC context of a call. gRPC enforces them on an attempt, and this class while the call waits for one.
 * One thread at a time.
 */
final class CallLimits {
    static final Status UNCONNECTED = Status.DEADLINE_EXCEEDED.withDescription(
            "context deadline exceeded while no endpoint accepted a connection");
    static final Status UNAUTHENTICATED =
            Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded while authenticating");
    static final Status UNCHECKED =
            Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded while the member was checked");

    final Context context = Context.current();
    private final @Nullable Deadline deadline;
    private Context.@Nullable CancellationListener cancellation;
    private @Nullable Future<?> timeout;

    CallLimits(CallOptions options) {
        Deadline own = options.getDeadline();
        Deadline inherited = context.getDeadline();
        deadline = own == null ? inherited : inherited == null ? own : own.minimum(inherited);
    }

    /** Returns {@link Long#MAX_VALUE} without a deadline. */
    long remainingNanos() {
        return deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.NANOSECONDS);
    }

    /** Begins a wait that ends by itself at the deadline. The listener learns, on any thread, if the context ends before. */
    void beginWait(Status expired, Consumer<Status> listener) {
        endWait();
        cancellation = cancelled -> {
            Status status = Contexts.statusFromCancelled(cancelled);
            listener.accept(status.getCode() == Status.Code.DEADLINE_EXCEEDED ? expired : status);
        };
        context.addListener(cancellation, Runnable::run);
    }

    /** Begins a wait that has no end of its own, so the listener also learns of the deadline. */
    void beginUnboundedWait(Transport transport, Status expired, Consumer<Status> listener) {
        beginWait(expired, listener);
        if (deadline != null) {
            timeout = transport.schedule(() -> listener.accept(expired), remainingNanos());
        }
    }

    /** A context may outlive many calls, and must not keep them. */
    void endWait() {
        if (cancellation != null) {
            context.removeListener(cancellation);
            cancellation = null;
        }
        if (timeout != null) {
            timeout.cancel(false);
            timeout = null;
        }
    }
}
