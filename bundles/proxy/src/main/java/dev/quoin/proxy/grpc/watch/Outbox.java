package dev.quoin.proxy.grpc.watch;

import dev.quoin.rpc.etcdserverpb.WatchRequest;
import io.grpc.ServerCall;
import java.util.ArrayDeque;
import java.util.Deque;

/** The responses that wait for one client. A body that consecutive frames share is counted once. */
final class Outbox {
    private static final long STREAM_BYTES_MAX = 4 << 20;
    /** Past this total, a stream may queue only {@link #STREAM_BYTES_MIN}. */
    private static final long TOTAL_BYTES_MAX = 128 << 20;

    private static final long STREAM_BYTES_MIN = 16 << 10;
    private static final int FRAME_BYTES = 48;

    private record Queued(Frame frame, int bytes) {}

    private final WatchProxy proxy;
    private final ServerCall<WatchRequest, Frame> call;
    private final Deque<Queued> queue = new ArrayDeque<>();
    private long bytes;

    Outbox(WatchProxy proxy, ServerCall<WatchRequest, Frame> call) {
        this.proxy = proxy;
        this.call = call;
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    boolean isFull() {
        return bytes >= (proxy.queuedBytes < TOTAL_BYTES_MAX ? STREAM_BYTES_MAX : STREAM_BYTES_MIN);
    }

    @SuppressWarnings("ReferenceEquality") // Only the same instance shares its memory.
    void add(Frame frame) {
        if (queue.isEmpty() && call.isReady()) {
            call.sendMessage(frame);
            return;
        }
        boolean shared = !queue.isEmpty() && queue.getLast().frame().body() == frame.body();
        int cost = FRAME_BYTES + (shared ? 0 : frame.body().size());
        queue.add(new Queued(frame, cost));
        count(cost);
    }

    void flush() {
        while (!queue.isEmpty() && call.isReady()) {
            Queued next = queue.remove();
            count(-next.bytes());
            call.sendMessage(next.frame());
        }
    }

    void clear() {
        queue.clear();
        count(-bytes);
    }

    private void count(long more) {
        bytes += more;
        proxy.queuedBytes += more;
    }
}
