package dev.quoin.v3.watch;

import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.mvcc.EventPieces;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.rpc.mvccpb.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A bounded, thread-safe queue of the batches that the member has offered to one watch stream, and that the stream's event
 * loop has not written yet. When it is full it refuses batches, and the member offers their events again after the stream is
 * resumed.
 *
 * <p>Invariant: after a refusal, {@link #takeResume()} returns true once, when the queue has become empty.
 */
final class PendingBatches {

    /** Batches that a stream holds at most for each of its watchers. */
    static final Threshold BATCHES_MAX = Threshold.count("queued-batches", 256);

    /** The heap of a small batch beside its keys and values. */
    private static final int OBJECT_BYTES = 320;

    /** Queued bytes at which further batches are refused. The batch that crosses this limit is still accepted. */
    static final Threshold BYTES_MAX = Threshold.bytes("queued-bytes", 4 << 20);

    /** Queue length at which a stream counts as lagging. The batches of one watcher are then merged into one response. */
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

    private final BatchQueue queue = new BatchQueue();
    private long bytes;
    private int watchers;
    private boolean refused;
    private volatile boolean announced;
    private boolean overlapped;
    private boolean closed;

    /** Records that the stream has gained watchers, or lost some if the number is negative. */
    synchronized void addWatchers(int count) {
        watchers += count;
    }

    /** Queues a batch, or returns false if the queue is full or {@code charge} does not take the bytes that it would add. */
    synchronized boolean offer(long watchId, WatchEvents batch, LongPredicate charge) {
        if (closed) {
            return true;
        }
        int batchesMax = BATCHES_MAX.get();
        boolean full = queue.size() >= (long) batchesMax * Math.max(1, watchers) || bytes >= BYTES_MAX.get();
        // In a long queue, the objects of a batch count too.
        long cost = full ? 0 : size(batch) + (queue.size() < batchesMax ? 0 : OBJECT_BYTES);
        if (full || !charge.test(cost)) {
            refused = true;
            return false;
        }
        queue.add(new Batch(watchId, List.of(batch), cost, 0));
        bytes += cost;
        return true;
    }

    /** Passes the approximate size of the queued batches to {@code charge}. No batch is offered meanwhile. */
    synchronized void recount(LongConsumer charge) {
        charge.accept(bytes);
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
    boolean announce() {
        if (announced) {
            return false;
        }
        synchronized (this) {
            boolean wakes = !announced && !closed && (queue.size() > 0 || refused);
            if (wakes) {
                announced = true;
            }
            return wakes;
        }
    }

    /** Called by the event loop before it polls, so that the next batch wakes it again. */
    synchronized void looked() {
        announced = false;
    }

    /**
     * Removes and returns the next batch, or null if there is none. The watcher's further batches are merged into it if the stream
     * is lagging, or if it has {@code paused} to collect them.
     */
    synchronized @Nullable Batch poll(boolean paused) {
        Response response = new Response(paused || queue.size() >= BEHIND.get());
        queue.take(response);
        bytes -= response.bytes;
        overlapped |= response.overlaps;
        return response.batch();
    }

    /** Returns whether a watcher had several batches of events waiting, at any {@link #poll} since the last call. */
    synchronized boolean takeOverlap() {
        boolean was = overlapped;
        overlapped = false;
        return was;
    }

    /** Takes one batch, and those after it that may share its response. */
    private static final class Response implements Predicate<Batch> {
        private final boolean merges;
        private @Nullable Batch first;
        private @Nullable List<WatchEvents> merged;
        private long bytes;
        private boolean overlaps;

        Response(boolean merges) {
            this.merges = merges;
        }

        @Override
        public boolean test(Batch next) {
            if (first == null) {
                first = next;
                bytes = next.bytes();
                return true;
            }
            if (bytes + next.bytes() > SHARED_BYTES_MAX.get() || !first.hasEvents() || !next.hasEvents()) {
                return false;
            }
            overlaps = true;
            if (merges) {
                merged = merged == null ? new ArrayList<>(first.events()) : merged;
                merged.add(next.events().get(0));
                bytes += next.bytes();
            }
            return merges;
        }

        @Nullable
        Batch batch() {
            return first == null || merged == null ? first : new Batch(first.watchId(), merged, bytes, 0);
        }
    }

    /** Drops the queued batches with this watch ID, and returns whether there were any. */
    synchronized boolean drop(long watchId) {
        return queue.remove(watchId, batch -> bytes -= batch.bytes());
    }

    /** Whether the stream is to be resumed now. */
    synchronized boolean takeResume() {
        if (!refused || queue.size() > 0) {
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
        List<Event> events = batch.events();
        if (events.size() > FEW.get()) {
            return batch.encoded().length;
        }
        long size = 0;
        for (Event event : events) {
            size += event.getKv().getKey().size() + event.getKv().getValue().size();
            size += event.getPrevKv().getKey().size()
                    + event.getPrevKv().getValue().size();
        }
        return size;
    }
}
