package dev.quoin.proxy.grpc.watch;

import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import io.grpc.ServerCall;
import java.util.ArrayDeque;
import java.util.Deque;

/** The responses that wait for one client. A body that consecutive frames share is counted once. */
final class Outbox {
    private static final long STREAM_BYTES_MAX = 4 << 20;

    /** What a stream may queue while the budget has no room, so that small events keep flowing. */
    private static final long SMALL_BYTES_MAX = 4 << 10;

    private static final int FRAME_BYTES = 48;

    private record Queued(Frame frame, int bytes) {}

    private final ServerCall<WatchRequest, Frame> call;
    private final Charge memory;
    private final Deque<Queued> queue = new ArrayDeque<>();
    private long bytes;

    /** The last frame that was sent. The endpoint charges it only when its own thread gets to it. */
    private long sent;

    Outbox(ServerCall<WatchRequest, Frame> call, Charge memory) {
        this.call = call;
        this.memory = memory;
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    /** Whether responses of about so many bytes may be added. */
    boolean accepts(long more) {
        return bytes < STREAM_BYTES_MAX && (bytes + more <= SMALL_BYTES_MAX || memory.hasRoom());
    }

    /** Returns true if the budget has room now. Otherwise runs a task, on any thread, when it has. */
    boolean hasRoomOrWait(Runnable task) {
        if (memory.hasRoom()) {
            return true;
        }
        boolean room = memory.addOrWait(MemoryBudget.SMALL_BYTES + 1, task);
        if (room) {
            count();
        }
        return room;
    }

    @SuppressWarnings("ReferenceEquality") // Only the same instance shares its memory.
    void add(Frame frame) {
        boolean shared = !queue.isEmpty() && queue.getLast().frame().body() == frame.body();
        int cost = FRAME_BYTES + (shared ? 0 : frame.body().size());
        queue.add(new Queued(frame, cost));
        bytes += cost;
        flush();
    }

    void flush() {
        while (call.isReady()) {
            Queued next = queue.poll();
            sent = next == null ? 0 : next.frame().body().size();
            if (next == null) {
                break;
            }
            bytes -= next.bytes();
            call.sendMessage(next.frame());
        }
        count();
    }

    void close() {
        queue.clear();
        bytes = 0;
        memory.close();
    }

    private void count() {
        if (memory.bytes() != bytes + sent) {
            memory.set(bytes + sent);
        }
    }
}
