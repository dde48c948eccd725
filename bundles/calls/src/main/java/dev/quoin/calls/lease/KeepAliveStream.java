package dev.quoin.calls.lease;

import dev.quoin.api.memory.Charge;
import dev.quoin.api.server.EtcdError;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One {@code LeaseKeepAlive} stream. It reads requests ahead, so that their renewals share the round trips between members, and it
 * answers in the order of the requests. A failed renewal ends the stream after the responses before it.
 *
 * <p>Reading pauses while the client does not read its responses, or while the memory budget has no room for another renewal. One
 * renewal at a time is always possible. All state is confined to the executor.
 */
public abstract class KeepAliveStream extends ServerCall.Listener<LeaseKeepAliveRequest> {

    /** The maximum number of unanswered requests. Go's client repeats each unanswered renewal twice a second. */
    static final int UNANSWERED_MAX = 32_768;

    private final ServerCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call;
    private final Executor loop;
    private final Charge memory;
    private final int renewalBytes;
    private final Deque<Renewal> unanswered = new ArrayDeque<>(2);

    /** The unanswered renewals that have yet to be passed to {@link #renew}, for the first time or again. */
    private final Deque<Renewal> unstarted = new ArrayDeque<>(2);

    private int running;
    private int runningMax = UNANSWERED_MAX;
    private boolean requested;
    private boolean headersSent;
    private boolean halfClosed;
    private boolean failing;
    private boolean advancing;
    private volatile boolean ended;

    /**
     * Creates a stream that reads nothing before {@link #start}.
     *
     * @param loop runs tasks one at a time, and may run them on the calling thread
     * @param memory the charge of the call
     * @param renewalBytes the heap that one renewal holds until it is answered
     */
    protected KeepAliveStream(
            ServerCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call,
            Executor loop,
            Charge memory,
            int renewalBytes) {
        this.call = call;
        this.loop = loop;
        this.memory = memory.child(Charge.Kind.REQUEST);
        this.renewalBytes = renewalBytes;
    }

    /** Starts a renewal without blocking, and later calls one of its two methods once. It is called on the executor. */
    protected abstract void renew(long leaseId, Renewal renewal);

    /** Called once, on the executor, when the stream is closed or cancelled. */
    protected void onEnd() {}

    /** Whether the stream is closed or cancelled. Any thread may call this. */
    protected final boolean hasEnded() {
        return ended;
    }

    /** Starts to read requests. */
    public final void start() {
        loop.execute(this::advance);
    }

    /** Closes the stream without waiting for its unanswered renewals. It must be called on the executor. */
    public final void close(Status status) {
        if (!ended) {
            end();
            call.close(status, new Metadata());
        }
    }

    @Override
    public final void onMessage(LeaseKeepAliveRequest request) {
        // Only the id is kept, because the request's unknown fields could be large.
        Renewal renewal = new Renewal(request.getID());
        loop.execute(() -> {
            requested = false;
            unanswered.add(renewal);
            unstarted.add(renewal);
            advance();
        });
    }

    @Override
    public final void onReady() {
        loop.execute(this::advance);
    }

    @Override
    public final void onHalfClose() {
        loop.execute(() -> {
            halfClosed = true;
            advance();
        });
    }

    @Override
    public final void onCancel() {
        loop.execute(this::end);
    }

    private void end() {
        if (!ended) {
            ended = true;
            onEnd();
        }
    }

    /** Each step may call back into this stream at once, so the steps run in a loop instead of recursing. */
    private void advance() {
        if (advancing) {
            return;
        }
        advancing = true;
        try {
            boolean progress = true;
            while (progress && !ended) {
                progress = answerNext() || startNext() || readNext();
            }
            if (halfClosed && unanswered.isEmpty()) {
                close(Status.OK);
            }
        } finally {
            advancing = false;
        }
    }

    private boolean answerNext() {
        Renewal first = unanswered.peek();
        if (first != null && first.failure != null) {
            close(first.failure);
            return true;
        }
        LeaseKeepAliveResponse response = first == null ? null : first.response;
        if (response == null) {
            return false;
        }
        unanswered.remove();
        // From here on the transport charges the response, until the client has read it.
        memory.add(-renewalBytes);
        if (!headersSent) {
            headersSent = true;
            call.sendHeaders(new Metadata());
        }
        call.sendMessage(response);
        return true;
    }

    private boolean startNext() {
        if (unstarted.isEmpty() || running >= runningMax) {
            return false;
        }
        Renewal renewal = unstarted.remove();
        renewal.startedAlone = running == 0;
        running++;
        // A renewal stays charged while it runs, even if the client cancels the stream.
        memory.retain();
        renew(renewal.leaseId, renewal);
        return true;
    }

    private boolean readNext() {
        if (requested || halfClosed || failing || !unstarted.isEmpty() || unanswered.size() >= UNANSWERED_MAX) {
            return false;
        }
        // The charge of the call covers the first renewal.
        if ((headersSent && !call.isReady()) || !memory.trySet((long) unanswered.size() * renewalBytes)) {
            return false;
        }
        requested = true;
        call.request(1);
        return true;
    }

    /** The renewal for one request. Any thread may complete it. */
    public final class Renewal {
        private final long leaseId;
        private boolean startedAlone;
        private @Nullable LeaseKeepAliveResponse response;
        private @Nullable Status failure;

        private Renewal(long leaseId) {
            this.leaseId = leaseId;
        }

        public void succeed(LeaseKeepAliveResponse result) {
            memory.release();
            loop.execute(() -> {
                running--;
                runningMax = Math.min(runningMax + 1, UNANSWERED_MAX);
                response = result;
                advance();
            });
        }

        public void fail(Status status) {
            memory.release();
            loop.execute(() -> {
                running--;
                if (!startedAlone && EtcdError.TOO_MANY_REQUESTS.text().equals(status.getDescription())) {
                    // Reading ahead has filled a queue, which is no fault of the client: repeat with fewer at a time.
                    runningMax = Math.max(1, running);
                    unstarted.add(this);
                } else {
                    failure = status;
                    failing = true;
                }
                advance();
            });
        }
    }
}
