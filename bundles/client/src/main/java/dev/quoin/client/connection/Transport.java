package dev.quoin.client.connection;

import io.grpc.CallOptions;
import io.grpc.Channel;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The threads and connections of one client. gRPC's shared threads are avoided because they would outlive a bundle.
 *
 * <p>The timer renews leases, and the event loop owns the state of watches and recipes. Neither calls a listener or the
 * application's executor, so both keep working whatever those do.
 */
public final class Transport implements AutoCloseable {
    /** With so many callbacks running, the next waits until one of them has returned. */
    private static final int THREADS_MAX = 4096;

    private static final long RESUBMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int IDLE_SECONDS = 10;
    private static final int CLOSE_SECONDS_MAX = 1;

    private final Settings settings;
    private final ThreadFactory threads = task -> {
        Thread thread = new Thread(task, "etcd-client");
        thread.setDaemon(true);
        return thread;
    };
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, threads);
    private final ExecutorService pool = new ThreadPoolExecutor(
            0,
            THREADS_MAX,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            threads,
            (task, full) -> postpone(task));
    private final Queue<Runnable> postponed = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean resubmitting = new AtomicBoolean();
    private final ExecutorService loopThread = new ThreadPoolExecutor(
            0, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads, (task, closed) -> task.run());

    /** The event loop. After {@link #close} it runs its tasks, still one at a time, on the threads that submit them. */
    public final Executor loop = new SerialExecutor(loopThread);

    private final Executor dispatcher = new SerialExecutor(pool);
    private volatile @Nullable Dialer dialer;

    public Transport(Settings settings) {
        this.settings = settings;
        timer.setRemoveOnCancelPolicy(true);
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
    }

    public synchronized Channel dial(EndpointAddress address) {
        if (dialer == null) {
            dialer = new Dialer(settings, threads, pool, pool);
        }
        return dialer.dial(address);
    }

    /** Closes a channel once its calls have ended, if it was dialled here. */
    synchronized void hangUp(Channel channel) {
        if (dialer != null) {
            dialer.hangUp(channel);
        }
    }

    /** Runs application code. After {@link #close} it runs on the calling thread, so that no completion is lost. */
    public void callback(Runnable task) {
        try {
            (settings.executor == null ? pool : settings.executor).execute(task);
        } catch (RejectedExecutionException e) {
            pool.execute(task);
        }
    }

    /** Like {@link #callback}, for the timer and the event loop: the application's executor may block or use its caller's thread. */
    public void dispatch(Runnable task) {
        if (settings.executor == null) {
            pool.execute(task);
        } else {
            dispatcher.execute(() -> callback(task));
        }
    }

    /** The application's executor is set for each call, because gRPC needs the channel's own in order to connect. */
    CallOptions withCallbacks(CallOptions options) {
        return settings.executor != null && dialer != null && options.getExecutor() == null
                ? options.withExecutor(this::callback)
                : options;
    }

    private void postpone(Runnable task) {
        postponed.add(task);
        if (pool.isShutdown()) {
            runPostponed();
        } else if (resubmitting.compareAndSet(false, true)) {
            var unused = schedule(this::resubmit, RESUBMIT_NANOS);
        }
    }

    private void resubmit() {
        resubmitting.set(false);
        Runnable task;
        while (!resubmitting.get() && (task = postponed.poll()) != null) {
            pool.execute(task);
        }
    }

    private void runPostponed() {
        Runnable task;
        while ((task = postponed.poll()) != null) {
            SerialExecutor.runReporting(task);
        }
    }

    /** Runs a task that does not block on the timer; after {@link #close}, on the calling thread. */
    public void runOnTimer(Runnable task) {
        try {
            timer.execute(task);
        } catch (RejectedExecutionException e) {
            task.run();
        }
    }

    /** Runs a task on the event loop after a delay, unless the result is cancelled on the event loop first. */
    public Future<?> scheduleOnLoop(Runnable task, long nanos) {
        CompletableFuture<Boolean> due = new CompletableFuture<>();
        Future<?> timeout = schedule(
                () -> loop.execute(() -> {
                    if (due.complete(true)) {
                        task.run();
                    }
                }),
                nanos);
        Calls.onDone(due, (ran, cancelled) -> timeout.cancel(false));
        return due;
    }

    /** Runs a task that may block on a thread of the client's own, whatever the executor of the callbacks is. */
    public void runBlocking(Runnable task) {
        pool.execute(task);
    }

    /** Runs a task that does not block after a delay; never, if the client is closed. */
    public Future<?> schedule(Runnable task, long nanos) {
        try {
            return timer.schedule(task, nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            return new CompletableFuture<Void>();
        }
    }

    @Override
    public void close() {
        timer.shutdown();
        try {
            if (dialer != null) {
                dialer.close(CLOSE_SECONDS_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            loopThread.shutdown();
            pool.shutdown();
            runPostponed();
        }
    }
}
