package dev.quoin.server.concurrent;

import dev.quoin.common.errors.SafeCaller;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executors, pools and timers on daemon threads of their own, which are never interrupted. */
public final class ThreadExecutors implements MemberExecutors {

    private static final Logger LOG = LoggerFactory.getLogger(ThreadExecutors.class);
    private static final long IDLE_SECONDS = 10;
    private static final long CLOSE_SECONDS = 5;
    private static final Duration EXECUTOR_CLOSE_MAX = Duration.ofSeconds(10);

    private final Duration executorCloseMax;

    public ThreadExecutors() {
        this(EXECUTOR_CLOSE_MAX);
    }

    /** @param executorCloseMax how long closing a {@link SerialExecutor} waits for its thread */
    public ThreadExecutors(Duration executorCloseMax) {
        this.executorCloseMax = executorCloseMax;
    }

    @Override
    public SerialExecutor serial(String name, Runnable afterBurst) {
        return new ThreadSerialExecutor(name, afterBurst, executorCloseMax);
    }

    @Override
    public Pool pool(String name, int threads, int waitingMax) {
        return new ThreadPool(name, threads, waitingMax);
    }

    @Override
    public Timer timer(String name) {
        return new ThreadTimer(name);
    }

    private static void guarded(Runnable task) {
        SafeCaller.run(task::run, e -> LOG.atError().setCause(e).log("a background task failed"));
    }

    private static void end(String name, ExecutorService executor) {
        executor.shutdown();
        try {
            if (!executor.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                LOG.atWarn().addKeyValue("threads", name).log("background work goes on after the member stopped");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * The pause before a periodic task's next run. Tasks run at the multiples of their interval, so that different intervals share
     * wake-ups. Missed runs are not made up: after a late run, the pauses are a twentieth shorter until the runs meet the multiples again.
     */
    static long pauseNanos(long timerAgeNanos, long intervalNanos) {
        long untilMultiple = intervalNanos - timerAgeNanos % intervalNanos;
        return Math.max(untilMultiple, intervalNanos - intervalNanos / 20);
    }

    private static ThreadFactory daemons(String name, boolean numbered) {
        AtomicInteger number = new AtomicInteger();
        return task -> {
            Thread thread = new Thread(task, numbered ? name + "-" + number.incrementAndGet() : name);
            thread.setDaemon(true);
            return thread;
        };
    }

    /** A pool whose threads start on demand, and end when idle. */
    private static final class ThreadPool implements Pool {
        private final String name;
        private final ThreadPoolExecutor executor;

        ThreadPool(String name, int threads, int waitingMax) {
            this.name = name;
            executor = new ThreadPoolExecutor(
                    threads,
                    threads,
                    IDLE_SECONDS,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(waitingMax),
                    daemons(name, threads > 1));
            executor.allowCoreThreadTimeOut(true);
        }

        @Override
        public boolean execute(Runnable task) {
            try {
                executor.execute(() -> guarded(task));
                return true;
            } catch (RejectedExecutionException e) {
                return false;
            }
        }

        @Override
        public void close() {
            end(name, executor);
        }
    }

    private static final class ThreadTimer implements Timer {
        private final String name;
        private final ScheduledThreadPoolExecutor executor;

        /** The periodic tasks by their interval. They share one wake-up of the thread, which costs more than most of them. */
        private final Map<Long, List<Runnable>> periodic = new HashMap<>();

        private final long originNanos = System.nanoTime();

        ThreadTimer(String name) {
            this.name = name;
            executor = new ScheduledThreadPoolExecutor(1, daemons(name, false));
            executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
            executor.setRemoveOnCancelPolicy(true);
        }

        @Override
        public synchronized void every(long millis, Runnable task) {
            List<Runnable> tasks = periodic.computeIfAbsent(millis, absent -> new CopyOnWriteArrayList<>());
            tasks.add(task);
            if (tasks.size() == 1) {
                repeat(TimeUnit.MILLISECONDS.toNanos(millis), tasks);
            }
        }

        private void repeat(long intervalNanos, List<Runnable> tasks) {
            schedule(pauseNanos(System.nanoTime() - originNanos, intervalNanos), () -> {
                for (Runnable task : tasks) {
                    if (!executor.isShutdown()) {
                        guarded(task);
                    }
                }
                repeat(intervalNanos, tasks);
            });
        }

        @Override
        public void after(long millis, Runnable task) {
            schedule(TimeUnit.MILLISECONDS.toNanos(millis), () -> guarded(task));
        }

        @SuppressWarnings("FutureReturnValueIgnored") // guarded() reports what goes wrong; the timer ends the task
        private void schedule(long nanos, Runnable task) {
            try {
                executor.schedule(task, nanos, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException e) {
                // The timer is closed, so the task is dropped.
                LOG.trace("passed over", e);
            }
        }

        @Override
        public void close() {
            end(name, executor);
        }
    }
}
