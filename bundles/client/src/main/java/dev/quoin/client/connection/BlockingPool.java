package dev.quoin.client.connection;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Gives each task a thread at once, so tasks may block. Past its limit, tasks wait for a thread. After {@link #close} they run on
 * the calling thread, so that no completion is lost.
 */
final class BlockingPool implements Executor {
    static final int IDLE_SECONDS = 10;

    private final ExecutorService threads;
    private final int threadsMax;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int running;

    BlockingPool(ThreadFactory factory, int threadsMax) {
        this.threadsMax = threadsMax;
        threads = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                factory,
                (task, closed) -> task.run());
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            if (running >= threadsMax && !threads.isShutdown()) {
                waiting.add(task);
                return;
            }
            running++;
        }
        threads.execute(() -> {
            SerialExecutor.runReporting(task);
            for (Runnable next = next(); next != null; next = next()) {
                var unused = Thread.interrupted();
                SerialExecutor.runReporting(next);
            }
        });
    }

    private synchronized @Nullable Runnable next() {
        if (waiting.isEmpty()) {
            running--;
        }
        return waiting.poll();
    }

    void close() {
        threads.shutdown();
    }
}
