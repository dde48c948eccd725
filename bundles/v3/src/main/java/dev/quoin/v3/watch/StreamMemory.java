package dev.quoin.v3.watch;

import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.calls.Refusals;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.v3.call.EventLoop;
import org.jspecify.annotations.Nullable;

/** What one watch stream holds of the memory budget: its watchers, and the events that the endpoint does not have yet. */
final class StreamMemory {
    /** Waiting bytes that a stream may have while the budget has no room, so that small events keep flowing. */
    private static final long SMALL_BYTES_MAX = 4 << 10;

    /** A watcher in the stream and in the store's index. Its keys come on top. */
    private static final int WATCHER_BYTES = 400;

    /** The JSON gateway makes text of this much of a response at a time, which takes four times as much. */
    private static final long PRINTED_BYTES_MAX = 2 << 20;

    private final boolean inProcess;
    private final EventLoop loop;
    private final PendingBatches pending;
    private final Charge events;
    private final Charge watchers;
    private volatile long unwritten;

    StreamMemory(Charge call, EventLoop loop, PendingBatches pending, boolean inProcess) {
        this.inProcess = inProcess;
        this.loop = loop;
        this.pending = pending;
        this.events = call.child(Charge.Kind.RESPONSE);
        this.watchers = call.child(Charge.Kind.LASTING);
    }

    static int watcherBytes(WatchCreateRequest request) {
        return WATCHER_BYTES + request.getSerializedSize();
    }

    /** Charges a watcher. Returns why it is refused, or null. */
    @Nullable
    String addWatcher(int bytes) {
        return watchers.tryAdd(bytes) ? null : Refusals.reason(watchers, 0);
    }

    void removeWatcher(int bytes) {
        watchers.add(-bytes);
    }

    /** Whether the stream may take another batch. Any thread. */
    boolean admits(WatchEvents batch) {
        return events.hasRoom() || pending.bytes() + unwritten + PendingBatches.size(batch) <= SMALL_BYTES_MAX;
    }

    /** Charges the bytes that are queued now. A stream that keeps up with small batches holds nothing. Any thread. */
    synchronized void count() {
        long bytes = pending.bytes() + unwritten;
        // A caller in this process gets a copy of its own.
        long held = inProcess ? 2 * bytes + 4 * Math.min(bytes, PRINTED_BYTES_MAX) : bytes;
        long counted = bytes <= SMALL_BYTES_MAX ? 0 : held;
        if (counted != events.bytes()) {
            events.set(counted);
        }
    }

    /** The stream has written what it could, and holds so many bytes beside its pending batches. On the loop. */
    void flushed(long unwrittenBytes) {
        unwritten = unwrittenBytes;
        count();
    }

    /** Runs a task on the loop when there is room for more batches. */
    void whenRoom(Runnable task) {
        Runnable resume = () -> loop.later(() -> {
            count();
            task.run();
        });
        if (events.addOrWait(MemoryBudget.SMALL_BYTES + 1, resume)) {
            resume.run();
        }
    }

    void close() {
        events.close();
        watchers.close();
    }
}
