package dev.quoin.client.watch;

import dev.quoin.client.connection.SerialExecutor;
import dev.quoin.client.keys.Namespace;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Gives a watcher's responses to the application's listener. A shared stream cannot wait for one listener, so the watcher of a
 * listener that is too far behind is paused, and resumes from the server's history. Thread-safe.
 *
 * <p>If the listener throws an exception that cannot be printed, the watch fails with a replacement that can be
 * printed.
 */
public final class WatchDelivery implements Watcher.Sink {
    /** All listeners together may be so many times as far behind as a single one. */
    private static final int FULL_BACKLOGS_MAX = 16;

    /** An estimate of the heap that a response or an event takes beyond its serialized size. */
    private static final int OVERHEAD_BYTES = 200;

    public final CompletableFuture<Long> created = new CompletableFuture<>();
    public final CompletableFuture<Void> done = new CompletableFuture<>();

    private final WatchStreams streams;
    private final Watcher watcher;
    private final Consumer<WatchResponse> listener;
    private final Executor loop;
    private final Executor serial;
    private final Queue<WatchResponse> waiting = new ArrayDeque<>(2);
    private long waitingBytes;
    private boolean stopped;

    public WatchDelivery(
            WatchStreams streams, Namespace namespace, WatchCreateRequest request, Consumer<WatchResponse> listener) {
        this.streams = streams;
        this.listener = listener;
        loop = streams.connection.transport.loop;
        serial = new SerialExecutor(streams.connection.transport::dispatchToListener);
        watcher = new Watcher(streams, namespace, request, true, this);
    }

    public void start() {
        streams.startForCaller(watcher);
        streams.connection.onClose(this::close, done);
    }

    public void requestProgress() {
        loop.execute(watcher::requestProgress);
    }

    public void close() {
        stop();
        done.complete(null);
        created.cancel(false);
    }

    @Override
    public void accept(WatchResponse response) {
        long limit = streams.connection.settings.backlogBytes;
        boolean behind;
        synchronized (this) {
            if (stopped) {
                return;
            }
            // The new response does not count, so that a single large one pauses no listener that keeps up.
            behind = waitingBytes > limit || (waitingBytes > 0 && streams.backlog.get() > FULL_BACKLOGS_MAX * limit);
            waiting.add(response);
            charge(bytesOf(response));
        }
        serial.execute(this::deliverNext);
        // On older servers the answer to a progress request can overtake events, which a pause here would skip.
        if (behind && response.getWatchId() != Watcher.NO_ID) {
            watcher.pause();
            serial.execute(() -> loop.execute(watcher::resume));
        }
    }

    @Override
    public void failed(Status reason) {
        serial.execute(() -> fail(reason.asRuntimeException()));
    }

    private void deliverNext() {
        WatchResponse response;
        synchronized (this) {
            response = waiting.poll();
            if (response == null) {
                return;
            }
            charge(-bytesOf(response));
        }
        if (!SafeCaller.run(() -> listener.accept(response), this::fail)) {
            return;
        }
        if (response.getCreated() && !response.getCanceled() && response.getCompactRevision() == 0) {
            created.complete(response.getHeader().getRevision());
        }
    }

    private void fail(Throwable failure) {
        stop();
        done.completeExceptionally(failure);
        created.completeExceptionally(failure);
    }

    private void stop() {
        synchronized (this) {
            stopped = true;
            waiting.clear();
            charge(-waitingBytes);
        }
        loop.execute(watcher::close);
    }

    private void charge(long bytes) {
        waitingBytes += bytes;
        streams.backlog.addAndGet(bytes);
    }

    private static long bytesOf(WatchResponse response) {
        return response.getSerializedSize() + OVERHEAD_BYTES * (response.getEventsCount() + 1L);
    }
}
