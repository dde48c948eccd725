package dev.quoin.proxy.grpc.watch;

import dev.quoin.api.memory.EventMemory;
import dev.quoin.calls.stream.GatheredMessages;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import io.grpc.ServerCall;
import java.util.ArrayDeque;
import java.util.Deque;

/** The responses that wait for one client. A body that consecutive frames share is counted once. */
final class Outbox {
    private static final long STREAM_BYTES_MAX = 4 << 20;

    private static final int FRAME_BYTES = 48;

    private record Queued(Frame frame, int bytes) {}

    private final ServerCall<WatchRequest, Frame> call;
    private final GatheredMessages<Frame> gathered;
    private final EventMemory memory;
    private final Deque<Queued> queue = new ArrayDeque<>();
    private long bytes;

    /** The last frame that was sent. The endpoint charges it only when its own thread gets to it. */
    private long sent;

    Outbox(ServerCall<WatchRequest, Frame> call, EventMemory memory) {
        this.call = call;
        this.gathered = new GatheredMessages<>(call);
        this.memory = memory;
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    /** Whether a progress notification may be added. */
    boolean admitProgress() {
        return bytes < STREAM_BYTES_MAX && memory.tryAdd(FRAME_BYTES, false);
    }

    /** Charges a batch whose responses are about to be added. {@link #write} corrects the charge to what they take. */
    boolean admit(Batch batch) {
        return bytes < STREAM_BYTES_MAX && memory.tryAdd(batch.bytes(), batch.isCurrent());
    }

    /** As {@link EventMemory#reserveOrWait}. */
    boolean reserveOrWait(Runnable resume) {
        return memory.reserveOrWait(resume);
    }

    void send(Frame frame) {
        add(frame);
        flush();
    }

    /** Queues a frame. {@link #write} must follow. */
    @SuppressWarnings("ReferenceEquality") // Only the same instance shares its memory.
    void add(Frame frame) {
        boolean shared = !queue.isEmpty() && queue.getLast().frame().body() == frame.body();
        int cost = FRAME_BYTES + (shared ? 0 : frame.body().size());
        queue.add(new Queued(frame, cost));
        bytes += cost;
    }

    /** Hands the queued frames to the transport, as far as the call is ready. */
    void flush() {
        write();
        flushGathered();
    }

    void flushGathered() {
        gathered.flush();
    }

    /** As {@link #flush}, but small frames are gathered until {@link #flushGathered}. */
    void write() {
        while (call.isReady()) {
            Queued next = queue.poll();
            sent = next == null ? 0 : next.frame().body().size();
            if (next == null) {
                break;
            }
            bytes -= next.bytes();
            gathered.send(next.frame());
        }
        memory.flushed(bytes + sent, queue.isEmpty() && call.isReady());
    }

    void close() {
        queue.clear();
        bytes = 0;
        memory.close();
    }
}
