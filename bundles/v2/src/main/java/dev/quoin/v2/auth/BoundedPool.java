package dev.quoin.v2.auth;

import dev.quoin.api.server.EtcdError;
import dev.quoin.v2.http.HttpError;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A few threads, started on demand, with a bounded queue.
 *
 * <p>The pools of password checks and of {@code /v2/auth} each let 1,000 requests wait. Further ones get status 503.
 */
final class BoundedPool implements AutoCloseable {

    private static final long IDLE_SECONDS = 30;
    private static final long CLOSE_SECONDS = 2;

    private final ThreadPoolExecutor threads;
    private volatile boolean closed;

    BoundedPool(String name, int size, int waitingMax) {
        threads = new ThreadPoolExecutor(
                size, size, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(waitingMax), task -> {
                    Thread thread = new Thread(task, name);
                    thread.setDaemon(true);
                    return thread;
                });
        threads.allowCoreThreadTimeOut(true);
    }

    /** Runs work; the future fails with status 503 if the queue is full or the pool is closed first. */
    <T> CompletableFuture<T> submit(Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            threads.execute(() -> {
                try {
                    if (closed) {
                        throw refusal();
                    }
                    result.complete(work.call());
                } catch (Exception e) {
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(refusal());
        }
        return result;
    }

    private HttpError refusal() {
        return new HttpError(503, (closed ? EtcdError.STOPPED : EtcdError.TOO_MANY_REQUESTS).text());
    }

    @Override
    public void close() {
        closed = true;
        threads.shutdownNow().forEach(Runnable::run);
        try {
            threads.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
