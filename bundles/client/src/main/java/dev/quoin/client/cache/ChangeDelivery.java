package dev.quoin.client.cache;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.quoin.client.connection.SerialExecutor;
import dev.quoin.client.keys.KeyRange;
import dev.quoin.client.reconcile.Failures;
import dev.quoin.client.reconcile.Store;
import dev.quoin.common.errors.SafeCaller;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives a cache's changes to the application's listener. The cache does not wait for the listener. Once that is too far behind,
 * only one change for each key is kept, so the backlog is bounded by the size of the cache. Thread-safe.
 */
public final class ChangeDelivery implements RangeCache.Observer {
    /** A watch that is behind loses nothing, but merging does, so a cache's listener may be so many times as far behind. */
    private static final int BACKLOG_FACTOR = 8;

    private static final int OVERHEAD_BYTES = 200;

    private final @Nullable Consumer<Change> listener;
    private final Failures failures;
    private final Executor serial;
    private final long bytesMax;
    private final Queue<Change> exact = new ArrayDeque<>();
    private final Map<ByteString, Change> overflow = new LinkedHashMap<>();
    private long exactBytes;
    private boolean delivering;
    private boolean mergeReported;
    private boolean closed;

    public ChangeDelivery(Store store, @Nullable Consumer<Change> listener, Failures failures) {
        this.listener = listener;
        this.failures = failures;
        serial = new SerialExecutor(store.transport::dispatchToListener);
        bytesMax = BACKLOG_FACTOR * store.connection.settings.backlogBytes;
    }

    @Override
    public void changed(List<Change> changes, boolean listed) {
        synchronized (this) {
            if (listener == null || closed) {
                return;
            }
            changes.forEach(this::add);
            if (delivering) {
                return;
            }
            delivering = true;
        }
        serial.execute(this::deliverNext);
    }

    private void add(Change change) {
        if (overflow.isEmpty() && exactBytes < bytesMax) {
            mergeReported = false;
            exact.add(change);
            exactBytes += bytesOf(change);
            return;
        }
        Change earlier = overflow.putIfAbsent(change.key(), change);
        if (earlier == null) {
            return;
        }
        if (earlier.previous() == null && change.current() == null) {
            overflow.remove(change.key());
        } else {
            overflow.put(
                    change.key(),
                    new Change(change.key(), earlier.previous(), change.current(), change.revision(), true));
        }
        if (!mergeReported) {
            mergeReported = true;
            failures.reportEach(Status.RESOURCE_EXHAUSTED.withDescription(
                    "the cache's listener is too slow, so the changes of each key are merged until it has caught up"));
        }
    }

    private void deliverNext() {
        Change change = take();
        if (change != null) {
            SafeCaller.run(
                    () -> requireNonNull(listener).accept(change),
                    e -> failures.reportEach(
                            Failures.thrownBy("the listener for " + KeyRange.quoted(change.key()), e)));
            serial.execute(this::deliverNext);
        }
    }

    private synchronized @Nullable Change take() {
        Change change = exact.poll();
        if (change != null) {
            exactBytes -= bytesOf(change);
        } else if (!overflow.isEmpty()) {
            change = overflow.remove(overflow.keySet().iterator().next());
        }
        delivering = change != null;
        return change;
    }

    private static long bytesOf(Change change) {
        return OVERHEAD_BYTES + Change.sizeOf(change.previous()) + Change.sizeOf(change.current());
    }

    @Override
    public void recovered() {
        failures.recovered();
    }

    @Override
    public void failed(Status reason, boolean temporary) {
        failures.report(reason);
    }

    @Override
    public synchronized void closed() {
        closed = true;
        exact.clear();
        overflow.clear();
    }
}
