package dev.quoin.client.connection;

import dev.quoin.common.errors.SafeCaller;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/** Runs tasks one at a time and in order, on the threads of another executor. A task that throws does not stop the others. */
public final class SerialExecutor implements Executor {
    /** After so many tasks the thread is given back, so that a busy listener does not starve others on a small pool. */
    private static final int BATCH_MAX = 256;

    private final Executor threads;
    private final Queue<Runnable> tasks = new ArrayDeque<>(2);
    private boolean running;

    public SerialExecutor(Executor threads) {
        this.threads = threads;
    }

    /** Runs a task, and gives whatever it throws to the thread's handler for uncaught exceptions. */
    public static void runReporting(Runnable task) {
        SafeCaller.run(task::run, e -> {
            Thread thread = Thread.currentThread();
            // The JVM too ignores what such a handler throws.
            SafeCaller.run(() -> thread.getUncaughtExceptionHandler().uncaughtException(thread, e), ignored -> {});
        });
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            tasks.add(task);
            if (running) {
                return;
            }
            running = true;
        }
        threads.execute(this::drain);
    }

    private void drain() {
        for (int i = 0; i < BATCH_MAX; i++) {
            Runnable task;
            synchronized (this) {
                task = tasks.poll();
                if (task == null) {
                    running = false;
                    return;
                }
            }
            runReporting(task);
        }
        threads.execute(this::drain);
    }
}
