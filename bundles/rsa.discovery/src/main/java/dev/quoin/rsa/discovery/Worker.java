package dev.quoin.rsa.discovery;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs one task on its own thread on request. Requests that arrive before a run begins share it, so nothing queues up. */
final class Worker {
    private static final int STOP_SECONDS_MAX = 2;

    private final Runnable task;
    private final ScheduledThreadPoolExecutor thread;
    private final AtomicBoolean requested = new AtomicBoolean();

    Worker(String name, Runnable task) {
        this.task = task;
        thread = new ScheduledThreadPoolExecutor(1, run -> {
            Thread daemon = new Thread(run, name);
            daemon.setDaemon(true);
            return daemon;
        });
    }

    void request() {
        if (!requested.compareAndSet(false, true)) {
            return;
        }
        try {
            thread.execute(() -> {
                requested.set(false);
                task.run();
            });
        } catch (RejectedExecutionException stopped) {
            requested.set(true);
        }
    }

    /** Lets a requested run happen, and interrupts one that takes too long. */
    void finish() throws InterruptedException {
        thread.shutdown();
        thread.awaitTermination(STOP_SECONDS_MAX, TimeUnit.SECONDS);
        interrupt();
    }

    private void interrupt() throws InterruptedException {
        thread.shutdownNow();
        thread.awaitTermination(STOP_SECONDS_MAX, TimeUnit.SECONDS);
    }
}
