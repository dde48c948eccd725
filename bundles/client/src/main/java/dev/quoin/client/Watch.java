package dev.quoin.client;

import dev.quoin.client.watch.WatchDelivery;
import java.util.concurrent.CompletableFuture;

/**
 * A watch that resumes at the next revision after a lost connection, a lost leader or an expired token. The watches of a client
 * share a few streams, but a slow listener holds back no other while the client's executor has a free thread.
 * If 4 MiB of events wait for one listener, or 64 MiB for all, the watch is paused, and later resumes from the server's history.
 *
 * <p>A watch can miss changes without an error in two cases:
 *
 * <ul>
 *   <li>The store was restored with its old cluster ID and without a raised revision, and has already passed the
 *       watch's revision again.
 *   <li>The watch resumes exactly at the compacted revision. It then misses the deletions of that revision on etcd before
 *       3.4.34 and 3.5.16, and on Quoin up to compatibility level 3.4.
 * </ul>
 */
public final class Watch implements AutoCloseable {
    private final WatchDelivery delivery;

    Watch(WatchDelivery delivery) {
        this.delivery = delivery;
    }

    /** Completes with the store's revision when the server has created the watch. */
    public CompletableFuture<Long> created() {
        return delivery.created.copy();
    }

    /**
     * Completes normally after {@link #close}, and exceptionally if the watch cannot go on: with {@code OUT_OF_RANGE} if its
     * next revision was compacted, with {@code ABORTED} if the store has returned at a lower revision or with another cluster ID, with the server's reason,
     * or with whatever the listener threw.
     */
    public CompletableFuture<Void> done() {
        return delivery.done.copy();
    }

    /** Asks for a progress notification. Several requests may get one answer. */
    public void requestProgress() {
        delivery.requestProgress();
    }

    /** Cancels the watch and completes {@link #done()}. It does not wait for a listener that is running. */
    @Override
    public void close() {
        delivery.close();
    }
}
