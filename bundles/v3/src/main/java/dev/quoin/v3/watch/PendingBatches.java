package dev.quoin.v3.watch;

import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.mvcc.EventPieces;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.rpc.mvccpb.Event;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A bounded, thread-safe queue of the batches that the member has offered to one watch stream, and that the stream's event
 * loop has not written yet. When it is full it refuses batches, and the member offers their events again after the stream is
 * resumed.
 *
 * <p>Invariant: after a refusal, {@link #takeResume()} returns true once, when the queue has become empty.
 */
final class PendingBatches {

    /** Batches that a stream holds at most, beyond one for each watcher: a single revision may concern them all. */
    static final Threshold BATCHES_MAX = Threshold.count("queued-batches", 256);

    /** The heap of a small batch beside its keys and values. */
    private static final int OBJECT_BYTES = 320;

    /** Queued bytes at which further batches are refused. The batch that crosses this limit is still accepted. */
    static final Threshold BYTES_MAX = Threshold.bytes("queued-bytes", 4 << 20);

    /** Queue length at which a stream counts as lagging. Consecutive batches of one watcher are then merged into one response. */
    static final Threshold BEHIND = Threshold.count("merge-batches", 8);

    /** Batches above this size are not merged into one response: by default clients accept at most 4 MiB. */
    static final Threshold SHARED_BYTES_MAX = Threshold.bytes("merged-bytes", 1 << 20);

    /** The size of a batch with at most this many events is estimated, so that encoding is left to the event loop. */
    private static final Threshold FEW = Threshold.count("estimated-events", 4);

    /**
     * The content of one response to a watcher.
     *
     * @param events the member's batches in order; empty if the watcher was cancelled
     * @param bytes the approximate size of the events
     * @param cancelReason why the watcher has lost its permission, or the empty string
     */
    record Batch(long watchId, List<WatchEvents> events, long bytes, long compactRevision, String cancelReason) {
        Batch(long watchId, List<WatchEvents> events, long bytes, long compactRevision) {
            this(watchId, events, bytes, compactRevision, "");
        }

        /** Returns whether the response has events. A progress notification and a cancellation have none. */
        boolean hasEvents() {
            return !events.isEmpty() && !events.get(0).events().isEmpty();
        }

        int eventCount() {
            int count = 0;
            for (WatchEvents part : events) {
                count += part.events().size();
            }
            return count;
        }
    }

    private final ArrayDeque<Batch> queue = new ArrayDeque<>();
    private long bytes;
    private int watchers;
    private boolean refused;
    private boolean announced;
    private boolean closed;

    /** Records that the stream has gained watchers, or lost some if the number is negative. */
    synchronized void addWatchers(int count) {
        watchers += count;
    }

    synchronized boolean isFull() {
        return queue.size() >= BATCHES_MAX.get() + watchers || bytes >= BYTES_MAX.get();
    }

    /** Queues a batch, or returns false if the queue is full. */
    synchronized boolean offer(long watchId, WatchEvents batch) {
        if (isFull()) {
            refused = true;
            return false;
        }
        if (!closed) {
            long size = cost(batch);
            queue.add(new Batch(watchId, List.of(batch), size, 0));
            bytes += size;
        }
        return true;
    }

    /** Returns the bytes that a batch would add. In a long queue these include its objects. */
    synchronized long cost(WatchEvents batch) {
        return size(batch) + (queue.size() < BATCHES_MAX.get() ? 0 : OBJECT_BYTES);
    }

    /** Records that the caller has refused a batch, so that the stream is resumed later. */
    synchronized void refuse() {
        refused = true;
    }

    /** Returns the approximate size of the queued batches. */
    synchronized long bytes() {
        return bytes;
    }

    /**
     * Queues the cancellation of a compacted watcher. It is accepted even if the queue is full, since each watcher has at
     * most one.
     */
    synchronized void compacted(long watchId, long compactRevision) {
        if (!closed) {
            queue.add(new Batch(watchId, List.of(), 0, compactRevision));
        }
    }

    /** As {@link #compacted}, for a watcher that has lost its permission. */
    synchronized void withdrawn(long watchId, String reason) {
        if (!closed) {
            queue.add(new Batch(watchId, List.of(), 0, 0, reason));
        }
    }

    /**
     * Returns whether the caller must wake the event loop. It returns true at most once between two calls of
     * {@link #looked()}.
     */
    synchronized boolean announce() {
        if (announced || closed || (queue.isEmpty() && !refused)) {
            return false;
        }
        announced = true;
        return true;
    }

    /** Called by the event loop before it polls, so that the next batch wakes it again. */
    synchronized void looked() {
        announced = false;
    }

    /**
     * Removes and returns the next batch, or null if there is none. If the stream is lagging, directly following batches of
     * the same watcher are merged into it.
     */
    synchronized @Nullable Batch poll() {
        boolean behind = queue.size() >= BEHIND.get();
        Batch batch = queue.poll();
        if (batch == null) {
            return null;
        }
        if (behind && batch.hasEvents()) {
            batch = withThoseAfter(batch);
        }
        bytes -= batch.bytes();
        return batch;
    }

    private Batch withThoseAfter(Batch first) {
        List<WatchEvents> events = new ArrayList<>(first.events());
        long sum = first.bytes();
        for (Batch next = queue.peek(); next != null && shares(next, first, sum); next = queue.peek()) {
            events.addAll(next.events());
            sum += next.bytes();
            queue.remove();
        }
        return new Batch(first.watchId(), events, sum, 0);
    }

    private static boolean shares(Batch next, Batch first, long sum) {
        return next.watchId() == first.watchId() && next.hasEvents() && sum + next.bytes() <= SHARED_BYTES_MAX.get();
    }

    /** Drops the queued batches with this watch ID, and returns whether there were any. */
    synchronized boolean drop(long watchId) {
        return queue.removeIf(batch -> {
            boolean its = batch.watchId() == watchId;
            bytes -= its ? batch.bytes() : 0;
            return its;
        });
    }

    /** Whether the stream is to be resumed now. */
    synchronized boolean takeResume() {
        if (!refused || !queue.isEmpty()) {
            return false;
        }
        refused = false;
        return true;
    }

    /** Drops all queued batches, and any that are offered later. */
    synchronized void close() {
        closed = true;
        queue.clear();
        bytes = 0;
    }

    /** Returns the approximate size of a batch's events in bytes. */
    static long size(WatchEvents batch) {
        if (batch instanceof EventPieces large) {
            // However well it is compressed, it must count as too large to be merged with another batch.
            return Math.max(large.heapBytes(), SHARED_BYTES_MAX.get() + 1L);
        }
        if (batch.events().size() > FEW.get()) {
            return batch.encoded().length;
        }
        long size = 0;
        for (Event event : batch.events()) {
            size += event.getKv().getKey().size() + event.getKv().getValue().size();
            size += event.getPrevKv().getKey().size()
                    + event.getPrevKv().getValue().size();
        }
        return size;
    }
}
