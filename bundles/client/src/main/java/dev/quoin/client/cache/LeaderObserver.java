package dev.quoin.client.cache;

import com.google.protobuf.ByteString;
import dev.quoin.client.connection.Promise;
import dev.quoin.client.connection.SerialExecutor;
import dev.quoin.client.keys.KeyRange;
import dev.quoin.client.reconcile.Store;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Reports each leader of an election from a cache of its candidates. */
public final class LeaderObserver implements RangeCache.Observer {
    private static final long BACKLOG_BYTES_MAX = 64 << 20;
    private static final int OVERHEAD_BYTES = 200;

    private final Consumer<Optional<KeyValue>> listener;
    private final Executor serial;
    private final RangeCache cache;
    private final CompletableFuture<Void> done;
    private final AtomicLong backlog = new AtomicLong();
    private final TreeSet<KeyValue> candidates =
            new TreeSet<>(Comparator.comparingLong(KeyValue::getCreateRevision).thenComparing(Entries.KEY_ORDER));
    private Optional<KeyValue> reported = Optional.empty();
    private boolean loaded;

    private LeaderObserver(Store store, ByteString prefix, Consumer<Optional<KeyValue>> listener) {
        this.listener = listener;
        serial = new SerialExecutor(store.transport::dispatchToListener);
        cache = new RangeCache(store, new Entries(KeyRange.ofPrefix(prefix), Entries.Limit.DEFAULT), true, this);
        done = new Promise<>(cache::close);
    }

    /** Starts to observe until the future is completed. Any thread may call this. */
    public static CompletableFuture<Void> start(Store store, ByteString prefix, Consumer<Optional<KeyValue>> listener) {
        LeaderObserver observer = new LeaderObserver(store, prefix, listener);
        store.connection.onClose(() -> observer.done.complete(null), observer.done);
        observer.cache.start();
        return observer.done;
    }

    @Override
    public void changed(List<Change> changes, boolean listed) {
        for (Change change : changes) {
            Optional.ofNullable(change.previous()).ifPresent(candidates::remove);
            Optional.ofNullable(change.current()).ifPresent(candidates::add);
        }
        Optional<KeyValue> leader = candidates.stream().findFirst();
        if (!loaded || !leader.equals(reported)) {
            loaded = true;
            reported = leader;
            report(leader);
        }
    }

    private void report(Optional<KeyValue> leader) {
        long bytes = OVERHEAD_BYTES + Change.sizeOf(leader.orElse(null));
        if (backlog.addAndGet(bytes) > BACKLOG_BYTES_MAX) {
            failed(
                    Status.RESOURCE_EXHAUSTED.withDescription("the election's listener is more than 64 MiB behind"),
                    false);
            return;
        }
        serial.execute(() -> {
            backlog.addAndGet(-bytes);
            if (!done.isDone()) {
                SafeCaller.run(
                        () -> listener.accept(leader), e -> done.completeExceptionally(new CompletionException(e)));
            }
        });
    }

    @Override
    public void failed(Status reason, boolean temporary) {
        if (!temporary) {
            cache.close();
            serial.execute(() -> done.completeExceptionally(new CompletionException(reason.asRuntimeException())));
        }
    }
}
