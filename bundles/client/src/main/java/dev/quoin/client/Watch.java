package dev.quoin.client;

import dev.quoin.client.watch.WatchDelivery;
import java.util.concurrent.CompletableFuture;

/**
 * A watch that resumes at the next revision after a lost connection, a lost leader or an expired token. The watches of a client
 * share a few streams, but a slow listener holds back no other.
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
     * next revision was compacted, with {@code ABORTED} if the store has returned at a lower revision, with the server's reason,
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
