package dev.quoin.v3.watch;

import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.rpc.mvccpb.Event;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the member has for one stream and the stream's event loop has not yet written. Bounded: what does not fit is refused
 * and comes again after the stream has been resumed. Any thread.
 *
 * <p>Invariant: after a refusal {@link #takeResume()} answers true once, when the queue has become empty.
 */
final class PendingBatches {

    /** Batches that a stream holds at most. */
    static final int BATCHES_MAX = 256;

    /** Bytes after which no more batches are taken; the batch that goes beyond still is. */
    static final int BYTES_MAX = 4 << 20;

    /** Waiting batches from which on a stream is behind: those of one watcher then share a response, as in a catch-up. */
    static final int BEHIND = 8;

    /** Batches above this size are not merged into one response: by default clients accept at most 4 MiB. */
    static final int SHARED_BYTES_MAX = 1 << 20;

    /** Batches of up to so many events are measured without encoding them, which is left to the event loop. */
    private static final int FEW = 4;

    /**
     * The content of one response to a watcher.
     *
     * @param events in order; none where the watcher was ended because its revisions are compacted
     * @param bytes about as many as the events take
     */
    record Batch(long watchId, List<WatchEvents> events, long bytes, long compactRevision) {

        /** As against progress, which clients know by a response without any. */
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
    private boolean refused;
    private boolean announced;
    private boolean closed;

    synchronized boolean isFull() {
        return queue.size() >= BATCHES_MAX || bytes >= BYTES_MAX;
    }

    /** Takes a batch, or refuses it. */
    synchronized boolean offer(long watchId, WatchEvents batch) {
        if (isFull()) {
            refused = true;
            return false;
        }
        if (!closed) {
            long size = size(batch);
            queue.add(new Batch(watchId, List.of(batch), size, 0));
            bytes += size;
        }
        return true;
    }

    /** Notes that a batch was refused before it came here. */
    synchronized void refuse() {
        refused = true;
    }

    /** About as many bytes as the waiting batches take. */
    synchronized long bytes() {
        return bytes;
    }

    /** Takes the end of a watcher; there are no more of these than watchers. */
    synchronized void compacted(long watchId, long compactRevision) {
        if (!closed) {
            queue.add(new Batch(watchId, List.of(), 0, compactRevision));
        }
    }

    /** Whether the loop has to be woken: true once, until {@link #poll()} has found the queue empty or was held up. */
    synchronized boolean announce() {
        if (announced || closed || (queue.isEmpty() && !refused)) {
            return false;
        }
        announced = true;
        return true;
    }

    /** Called when the loop has polled, so that the next batch wakes it again. */
    synchronized void looked() {
        announced = false;
    }

    /** The next batch, or null; of a stream that is behind with those after it that go into the same response. */
    synchronized @Nullable Batch poll() {
        boolean behind = queue.size() >= BEHIND;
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
        return next.watchId() == first.watchId() && next.hasEvents() && sum + next.bytes() <= SHARED_BYTES_MAX;
    }

    /** Drops what is left for a watcher that was cancelled; whether there was anything. */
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

    /** Drops everything, now and from now on. */
    synchronized void close() {
        closed = true;
        queue.clear();
        bytes = 0;
    }

    /** About as many bytes as the events take. */
    static long size(WatchEvents batch) {
        if (batch.events().size() > FEW) {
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
