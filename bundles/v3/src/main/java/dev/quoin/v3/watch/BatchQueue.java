package dev.quoin.v3.watch;

import dev.quoin.v3.watch.PendingBatches.Batch;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The batches of a stream in order. A watcher's later batches can be taken together with its first one, ahead of those of other
 * watchers. It is not thread-safe.
 *
 * <p>No batch overtakes a progress notification for the whole stream. Clients resume all their watchers after the revision of
 * such a notification, and would get the events of that batch twice.
 */
final class BatchQueue {

    private static final class Node {
        final Batch batch;

        /** The number of notifications for the whole stream that were added before it. */
        final long notifications;

        @Nullable
        Node previous;

        @Nullable
        Node next;

        @Nullable
        Node nextOfWatcher;

        Node(Batch batch, long notifications) {
            this.batch = batch;
            this.notifications = notifications;
        }
    }

    private final Map<Long, Node> lastOfWatcher = new HashMap<>();
    private @Nullable Node first;
    private @Nullable Node last;
    private int size;
    private long notifications;

    int size() {
        return size;
    }

    void add(Batch batch) {
        Node node = new Node(batch, notifications);
        Node earlier = lastOfWatcher.put(batch.watchId(), node);
        if (earlier != null) {
            earlier.nextOfWatcher = node;
        }
        node.previous = last;
        if (last == null) {
            first = node;
        } else {
            last.next = node;
        }
        last = node;
        size++;
        if (batch.watchId() == WatchCall.NO_WATCHER) {
            notifications++;
        }
    }

    /**
     * Offers the first batch to {@code takes}, and then the following ones of its watcher, until one is not taken. Those that are
     * taken are removed.
     */
    void take(Predicate<Batch> takes) {
        Node head = first;
        if (head == null) {
            return;
        }
        Node node = head;
        while (node != null && node.notifications == head.notifications && takes.test(node.batch)) {
            unlink(node);
            node = node.nextOfWatcher;
        }
        if (node == null) {
            lastOfWatcher.remove(head.batch.watchId());
        }
    }

    /** Removes all batches of a watcher and passes them to {@code removed}. Returns whether there were any. */
    boolean remove(long watchId, Consumer<Batch> removed) {
        if (lastOfWatcher.remove(watchId) == null) {
            return false;
        }
        Node node = first;
        while (node != null && node.batch.watchId() != watchId) {
            node = node.next;
        }
        for (; node != null; node = node.nextOfWatcher) {
            unlink(node);
            removed.accept(node.batch);
        }
        return true;
    }

    void clear() {
        lastOfWatcher.clear();
        first = null;
        last = null;
        size = 0;
    }

    private void unlink(Node node) {
        if (node.previous == null) {
            first = node.next;
        } else {
            node.previous.next = node.next;
        }
        if (node.next == null) {
            last = node.previous;
        } else {
            node.next.previous = node.previous;
        }
        size--;
    }
}
