package dev.quoin.operations;

import dev.quoin.common.errors.SafeCaller;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs admin calls, and the checks that follow bundle events. Their threads end when idle. */
final class QueryExecutor implements Executor, AutoCloseable {
    private static final int WAITING_MAX = 64;
    private static final int THREADS = 2;
    private static final int IDLE_SECONDS = 10;

    private static final Logger LOG = LoggerFactory.getLogger(QueryExecutor.class);

    private final ThreadPoolExecutor threads;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(QueryExecutor::newThread);
    private volatile boolean ignoring;

    QueryExecutor() {
        threads = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(WAITING_MAX),
                QueryExecutor::newThread);
        threads.allowCoreThreadTimeOut(true);
    }

    private static Thread newThread(Runnable work) {
        Thread made = new Thread(work, "quoin-questions");
        made.setDaemon(true);
        return made;
    }

    /** @throws RejectedExecutionException if the queue is full, or after {@link #close} */
    @Override
    public void execute(Runnable question) {
        threads.execute(question);
    }

    /** Runs a task for an event. The task is dropped if the queue is full or the bundle is stopping. */
    void later(Runnable question) {
        try {
            threads.execute(() -> runUnlessIgnored(question));
        } catch (RejectedExecutionException e) {
            LOG.debug("dropped a bundle event: shutting down, or the queue is full", e);
        }
    }

    /** Runs a task after each interval until the bundle stops. It has a thread of its own, so it may wait for the disk. */
    void repeat(Duration interval, Runnable question) {
        Runnable guarded = () -> SafeCaller.run(
                () -> runUnlessIgnored(question), failure -> LOG.warn("a periodic check has failed", failure));
        var unused =
                timer.scheduleWithFixedDelay(guarded, interval.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** A task that is still running when this bundle stops gets an IllegalStateException from the bundle context. */
    private void runUnlessIgnored(Runnable question) {
        try {
            if (!ignoring) {
                question.run();
            }
        } catch (IllegalStateException e) {
            if (!ignoring) {
                throw e;
            }
            LOG.debug("bundle check ran during shutdown", e);
        }
    }

    /** Drops event tasks from now on. Admin calls still run. */
    void ignoreEvents() {
        ignoring = true;
    }

    /** Admin calls that are already queued still run. */
    @Override
    public void close() {
        ignoreEvents();
        timer.shutdown();
        threads.shutdown();
    }
}
