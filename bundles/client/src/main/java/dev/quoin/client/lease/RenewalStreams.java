package dev.quoin.client.lease;

import dev.quoin.client.connection.Calls;
import dev.quoin.client.connection.Endpoints;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Sends lease renewals on short {@code LeaseKeepAlive} streams, each of which finds a working endpoint and a valid token like any
 * other call. Thread-safe.
 *
 * <p>An etcd follower needs a round trip to its leader for each request of a stream, so a renewal has a stream of its own while
 * few are unanswered. A stream costs both sides several kilobytes, so the more renewals are unanswered, the more share one.
 */
final class RenewalStreams {

    /** A stream takes one more renewal for each multiple of this number that is unanswered. */
    private static final int UNANSWERED_STEP = 256;

    private static final int RENEWALS_PER_STREAM_MAX = 16;

    /** The longest time for which a renewal waits for others to share its stream. */
    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** The longest time for which a renewal waits until the stream of the last one has ended. */
    private static final long CLOSING_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    /** Renewals share a stream only if these are equal. */
    private record Options(
            Duration timeout, int earlierCopies, @Nullable Executor executor) {}

    private record Renewal(long leaseId, CompletableFuture<LeaseKeepAliveResponse> result) {}

    private final Channel channel;
    private final Endpoints endpoints;
    private final AtomicInteger unanswered = new AtomicInteger();
    private final Map<Options, List<Renewal>> unsent = new HashMap<>();
    private boolean flushScheduled;

    /** The ends of the streams on which a lease's last renewal was answered, while they are still to come. */
    private final Map<Long, CompletableFuture<Boolean>> closing = new ConcurrentHashMap<>();

    RenewalStreams(Channel channel, Endpoints endpoints) {
        this.channel = channel;
        this.endpoints = endpoints;
    }

    /**
     * Renews a lease once. What depends on the future must not block, since that would hold up the stream's other renewals.
     *
     * @param earlierCopies how often this renewal has been sent before; each copy goes to the next endpoint
     * @param executor completes the future, or null for the executor of the application's calls
     */
    CompletableFuture<LeaseKeepAliveResponse> renew(
            long leaseId, Duration timeout, int earlierCopies, @Nullable Executor executor) {
        Renewal renewal = new Renewal(leaseId, new CompletableFuture<>());
        Options options = new Options(timeout, earlierCopies, executor);
        CompletableFuture<Boolean> closed = closing.get(leaseId);
        if (closed == null) {
            add(options, renewal);
        } else {
            // While an earlier stream has the lease, etcd's gRPC proxy answers only after a third of the TTL.
            var unused = endpoints.pause(CLOSING_NANOS_MAX, () -> closed.complete(false));
            Calls.onDone(closed, (inTime, never) -> add(options, renewal));
        }
        return renewal.result();
    }

    private void add(Options options, Renewal renewal) {
        int size = Math.min(RENEWALS_PER_STREAM_MAX, 1 + unanswered.getAndIncrement() / UNANSWERED_STEP);
        Calls.onDone(renewal.result(), (response, failure) -> unanswered.decrementAndGet());
        List<Renewal> full = null;
        boolean schedule = false;
        synchronized (this) {
            List<Renewal> batch = unsent.computeIfAbsent(options, absent -> new ArrayList<>());
            batch.add(renewal);
            if (batch.size() >= size) {
                full = unsent.remove(options);
            } else if (!flushScheduled) {
                flushScheduled = true;
                schedule = true;
            }
        }
        if (full != null) {
            send(options, full);
        } else if (schedule) {
            var unused = endpoints.pause(LINGER_NANOS, this::flush);
        }
    }

    private void flush() {
        Map<Options, List<Renewal>> due;
        synchronized (this) {
            due = Map.copyOf(unsent);
            unsent.clear();
            flushScheduled = false;
        }
        due.forEach(this::send);
    }

    private void send(Options options, List<Renewal> batch) {
        SafeCaller.run(() -> openStream(options, batch), e -> {
            RuntimeException failure = Calls.refusedLocally(e).asRuntimeException();
            batch.forEach(renewal -> renewal.result().completeExceptionally(failure));
        });
    }

    private void openStream(Options options, List<Renewal> batch) {
        ClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call = Calls.detached(
                channel,
                LeaseGrpc.getLeaseKeepAliveMethod(),
                Calls.withTimeout(options.timeout())
                        .withExecutor(options.executor())
                        .withOption(Calls.IDEMPOTENT, true)
                        .withOption(Calls.EARLIER_COPIES, options.earlierCopies()));
        call.start(new Responses(call, options, batch), new Metadata());
        call.request(batch.size() + 1);
        for (Renewal renewal : batch) {
            call.sendMessage(
                    LeaseKeepAliveRequest.newBuilder().setID(renewal.leaseId()).build());
        }
    }

    private final class Responses extends ClientCall.Listener<LeaseKeepAliveResponse> {
        private final ClientCall<?, ?> call;
        private final Options options;
        private final List<Renewal> open;
        private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

        Responses(ClientCall<?, ?> call, Options options, List<Renewal> batch) {
            this.call = call;
            this.options = options;
            this.open = new ArrayList<>(batch);
        }

        @Override
        public void onMessage(LeaseKeepAliveResponse response) {
            // etcd's gRPC proxy does not keep the order of the requests.
            for (int i = 0; i < open.size(); i++) {
                if (open.get(i).leaseId() == response.getID()) {
                    Renewal answered = open.remove(i);
                    closing.put(answered.leaseId(), closed);
                    Calls.onDone(closed, (inTime, never) -> closing.remove(answered.leaseId(), closed));
                    if (open.isEmpty()) {
                        // Only now, as in Go's client: etcd's gRPC proxy answers nothing on a stream that is
                        // half-closed.
                        call.halfClose();
                    }
                    answered.result().complete(response);
                    return;
                }
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            closed.complete(true);
            Status.Code code = status.getCode();
            boolean concernsAll = code == Status.Code.UNAVAILABLE
                    || code == Status.Code.DEADLINE_EXCEEDED
                    || code == Status.Code.CANCELLED;
            if (open.size() > 1 && !concernsAll) {
                // A refusal, such as for a missing permission, must end only the lease that it is meant for.
                open.forEach(renewal -> send(options, List.of(renewal)));
            } else if (!open.isEmpty()) {
                Status cause = status.isOk() ? Status.INTERNAL.withDescription("no response") : status;
                RuntimeException failure = cause.asRuntimeException(trailers);
                open.forEach(renewal -> renewal.result().completeExceptionally(failure));
            }
        }
    }
}
