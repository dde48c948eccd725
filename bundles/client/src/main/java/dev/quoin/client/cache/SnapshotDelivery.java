package dev.quoin.client.cache;

import dev.quoin.client.connection.Backoff;
import dev.quoin.client.connection.SerialExecutor;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gives a listener all of a cache's entries after changes, on a thread of its own. Thread-safe. */
public final class SnapshotDelivery implements RangeCache.Observer {
    private static final Duration RETRY_MAX = Duration.ofSeconds(1);
    private static final long CLOSE_MILLIS_MAX = 5000;

    private final Entries entries;
    private final Consumer<List<KeyValue>> listener;
    private final Consumer<Status> failures;
    private final Thread thread = new Thread(this::run, "etcd-client-mirror");
    private final Backoff backoff = new Backoff();

    /** What the thread has yet to report, in order: at most one failure, and {@code OK} for the entries. */
    private final Deque<Status> pending = new ArrayDeque<>();

    private Status.Code cacheFailure = Status.Code.OK;
    private Status.Code listenerFailure = Status.Code.OK;
    private volatile boolean closed;

    public SnapshotDelivery(Entries entries, Consumer<List<KeyValue>> listener, Consumer<Status> failures) {
        this.entries = entries;
        this.listener = listener;
        this.failures = failures;
    }

    public void start() {
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void changed(List<Change> changes, boolean listed) {
        add(Status.OK);
    }

    @Override
    public void recovered() {
        cacheFailure = Status.Code.OK;
    }

    @Override
    public void failed(Status reason, boolean temporary) {
        if (reason.getCode() != cacheFailure) {
            cacheFailure = reason.getCode();
            add(reason);
        }
    }

    private synchronized void add(Status news) {
        pending.removeIf(older -> older.isOk() == news.isOk());
        pending.add(news);
        LockSupport.unpark(thread);
    }

    private synchronized @Nullable Status next() {
        return pending.poll();
    }

    private void run() {
        boolean upToDate = false;
        while (!closed) {
            Status news = next();
            upToDate = news == null ? upToDate : news.isOk();
            if (news != null && !news.isOk()) {
                report(news);
            } else if (news != null || (upToDate && listenerFailure != Status.Code.OK)) {
                deliver();
            } else {
                park(Long.MAX_VALUE);
            }
        }
    }

    private void deliver() {
        if (SafeCaller.run(() -> listener.accept(entries.sorted()), this::pauseAfter)) {
            listenerFailure = Status.Code.OK;
            backoff.reset();
        }
    }

    private void pauseAfter(Throwable e) {
        Status status = Status.fromThrowable(e);
        if (status.getCode() != listenerFailure) {
            listenerFailure = status.getCode();
            report(status);
        }
        long end = System.nanoTime() + backoff.nextNanos(RETRY_MAX);
        while (!closed && end - System.nanoTime() > 0) {
            park(end - System.nanoTime());
        }
    }

    private void report(Status status) {
        if (!closed) {
            SerialExecutor.runReporting(() -> failures.accept(status));
        }
    }

    /** A listener may leave the thread interrupted, which must not end the mirror. */
    private static void park(long nanos) {
        var unused = Thread.interrupted();
        LockSupport.parkNanos(nanos);
    }

    @Override
    public void closed() {
        closed = true;
        LockSupport.unpark(thread);
    }

    /** Ends the thread, and waits a limited time for a listener that is running. */
    public void stop() {
        closed();
        if (!Thread.currentThread().equals(thread)) {
            try {
                thread.join(CLOSE_MILLIS_MAX);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
