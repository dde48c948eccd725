package dev.quoin.client;

import com.google.protobuf.ByteString;
import dev.quoin.client.cache.Entries;
import dev.quoin.client.cache.RangeCache;
import dev.quoin.client.cache.SnapshotDelivery;
import dev.quoin.client.keys.KeyRange;
import dev.quoin.client.reconcile.Store;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A local copy of the keys with a prefix, from {@link Client#mirror}, whose listener receives all of them after each change. For
 * many keys, look-ups or single changes, use a {@link PrefixCache}.
 */
public final class Mirror implements AutoCloseable {
    /**
     * The maximum number of keys in a mirror. With more keys, the mirror reports {@code RESOURCE_EXHAUSTED} to its
     * failure callback, and recovers when enough have been deleted.
     */
    public static final int KEYS_MAX = 10_000;

    /**
     * The maximum total size of a mirror's entries, in bytes. Exceeding it has the same effect as exceeding
     * {@link #KEYS_MAX}.
     */
    public static final int BYTES_MAX = 16 << 20;

    private final SnapshotDelivery delivery;
    private final RangeCache cache;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    private Mirror(SnapshotDelivery delivery, RangeCache cache) {
        this.delivery = delivery;
        this.cache = cache;
    }

    static Mirror start(Store store, ByteString prefix, Consumer<List<KeyValue>> listener, Consumer<Status> failures) {
        Entries entries = new Entries(KeyRange.ofPrefix(prefix), new Entries.Limit(KEYS_MAX, BYTES_MAX, "delete some"));
        SnapshotDelivery delivery = new SnapshotDelivery(entries, listener, failures);
        Mirror mirror = new Mirror(delivery, new RangeCache(store, entries, false, delivery));
        delivery.start();
        mirror.cache.start();
        store.connection.onClose(mirror::close, mirror.closed);
        return mirror;
    }

    /**
     * Stops updating the mirror. If the listener is running on another thread, this method waits up to 5 seconds for it
     * to return.
     */
    @Override
    public void close() {
        closed.complete(null);
        cache.close();
        delivery.stop();
    }
}
