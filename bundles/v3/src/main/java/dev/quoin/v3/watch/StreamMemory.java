package dev.quoin.v3.watch;

import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.EventMemory;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.calls.Refusals;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.v3.call.EventLoop;
import org.jspecify.annotations.Nullable;

/**
 * What one watch stream holds of the memory budget: its watchers, and the events that the endpoint does not have yet.
 *
 * <p>Prompt and slow clients are in different classes of the budget. A batch that is refused is read from the store
 * again, once the stream has reserved the memory for it.
 */
final class StreamMemory {
    /** Heap that a watcher takes in the stream and in the store's index, excluding its keys. */
    private static final int WATCHER_BYTES = 400;

    /** The JSON gateway converts at most this many bytes of a response at a time. The text is charged at four times that size. */
    private static final long PRINTED_BYTES_MAX = 2 << 20;

    private final EventLoop loop;
    private final PendingBatches pending;
    private final EventMemory events;
    private final Charge watchers;

    StreamMemory(Charge call, EventLoop loop, PendingBatches pending, boolean inProcess) {
        this.loop = loop;
        this.pending = pending;
        this.events = new EventMemory(
                call, inProcess ? StreamMemory::inProcessCost : bytes -> bytes, this::after, System::nanoTime);
        this.watchers = call.child(Charge.Kind.LASTING);
    }

    /** Returns the charge for events that go to an in-process caller, which gets its own copy and may convert it to JSON. */
    private static long inProcessCost(long bytes) {
        return 2 * bytes + 4 * Math.min(bytes, PRINTED_BYTES_MAX);
    }

    private void after(long millis, Runnable task) {
        if (millis == 0) {
            loop.later(task);
        } else {
            loop.after(millis, task);
        }
    }

    static int watcherBytes(WatchCreateRequest request) {
        return WATCHER_BYTES + request.getSerializedSize();
    }

    /** Charges a watcher. Returns why it is refused, or null. */
    @Nullable
    String addWatcher(int bytes) {
        if (!watchers.tryAdd(bytes)) {
            return Refusals.reason(watchers, 0);
        }
        pending.addWatchers(1);
        return null;
    }

    void removeWatcher(int bytes) {
        watchers.add(-bytes);
        pending.addWatchers(-1);
    }

    /** Charges a batch and queues it, or returns false. A flush must follow either way. Any thread. */
    boolean offer(long watchId, WatchEvents batch) {
        boolean current =
                !batch.events().isEmpty() && batch.events().get(0).getKv().getModRevision() >= batch.revision();
        return pending.offer(watchId, batch, bytes -> events.tryAdd(bytes, current));
    }

    /** Updates the charge after a flush, to cover the pending batches and {@code unwrittenBytes}. Called on the event loop. */
    void flushed(long unwrittenBytes, boolean ready) {
        pending.recount(bytes -> events.flushed(bytes + unwrittenBytes, ready));
    }

    /** Runs a task on the loop when there is room for the batch that was refused. */
    void whenRoom(Runnable task) {
        if (events.reserveOrWait(task)) {
            loop.later(task);
        }
    }

    void close() {
        events.close();
        watchers.close();
    }
}
