package dev.quoin.operations;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The threads that ask the framework about its bundles, for callers and after events. They end when nobody asks. */
final class QueryExecutor implements Executor, AutoCloseable {
    private static final int WAITING_MAX = 64;
    private static final int THREADS = 2;
    private static final int IDLE_SECONDS = 10;

    private static final Logger LOG = LoggerFactory.getLogger(QueryExecutor.class);

    private final ThreadPoolExecutor threads;
    private volatile boolean ignoring;

    QueryExecutor() {
        threads = new ThreadPoolExecutor(
                THREADS, THREADS, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(WAITING_MAX), work -> {
                    Thread made = new Thread(work, "quoin-questions");
                    made.setDaemon(true);
                    return made;
                });
        threads.allowCoreThreadTimeOut(true);
    }

    /** @throws RejectedExecutionException with too many that wait, and after the end */
    @Override
    public void execute(Runnable question) {
        threads.execute(question);
    }

    /** Runs what an event asks for, unless it comes too late or with too many others. */
    void later(Runnable question) {
        try {
            threads.execute(() -> runUnlessIgnored(question));
        } catch (RejectedExecutionException e) {
            LOG.debug("dropped a bundle event: shutting down, or the queue is full", e);
        }
    }

    /** This bundle's context is gone soon after that, also for who has begun to look at the others with it. */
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

    /** From now on nothing is done after events; callers are answered still. */
    void ignoreEvents() {
        ignoring = true;
    }

    /** Callers that wait are answered still. */
    @Override
    public void close() {
        ignoreEvents();
        threads.shutdown();
    }
}
