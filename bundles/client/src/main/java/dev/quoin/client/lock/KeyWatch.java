package dev.quoin.client.lock;

import com.google.protobuf.ByteString;
import dev.quoin.client.connection.Backoff;
import dev.quoin.client.connection.DelayedTask;
import dev.quoin.client.keys.KeyRange;
import dev.quoin.client.reconcile.Store;
import dev.quoin.client.watch.Watcher;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.mvccpb.Event;
import io.grpc.Status;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells its owner when a key may have been created or deleted, so that the owner reads it. It watches from the current revision
 * and also tells of each new watcher, so it depends on no history. While the server refuses the watcher, the owner thus polls.
 */
final class KeyWatch implements Watcher.Sink {
    private final Store store;
    private final LongConsumer onChange;
    private final Backoff backoff = new Backoff();
    private final DelayedTask opening;
    private ByteString key = ByteString.EMPTY;
    private long delay;
    private @Nullable Watcher watcher;

    /** Creates a watch whose callback receives the revision of a deletion, or 0 for any other reason to read. */
    KeyWatch(Store store, LongConsumer onChange) {
        this.store = store;
        this.onChange = onChange;
        opening = new DelayedTask(store.transport, this::open);
    }

    /** Starts to watch a key after a delay, unless it is watched already or will be as soon. */
    void follow(ByteString watched, long delayNanos) {
        if (!watched.equals(key) || (watcher == null && delayNanos < delay)) {
            stop();
            delay = delayNanos;
            key = watched;
            opening.schedule(delayNanos);
        }
    }

    void stop() {
        key = ByteString.EMPTY;
        opening.cancel();
        if (watcher != null) {
            watcher.close();
            watcher = null;
        }
    }

    private void open() {
        watcher = store.watchOnce(KeyRange.ofKey(key).watch().build(), this);
    }

    @Override
    public void accept(WatchResponse response) {
        if (response.getCreated() && !response.getCanceled()) {
            backoff.reset();
            onChange.accept(0);
        }
        for (Event event : response.getEventsList()) {
            if (event.getType() == Event.EventType.DELETE) {
                onChange.accept(event.getKv().getModRevision());
            } else if (event.getKv().getVersion() == 1) {
                onChange.accept(0);
            }
        }
    }

    @Override
    public void failed(Status reason) {
        opening.schedule(backoff.nextNanos(Backoff.longestAfter(reason)));
        onChange.accept(0);
    }
}
