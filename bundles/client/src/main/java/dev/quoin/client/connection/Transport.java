package dev.quoin.client.connection;

import io.grpc.CallOptions;
import io.grpc.Channel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The threads and connections of one client. gRPC's shared threads are avoided because they would outlive a bundle.
 *
 * <p>The timer renews leases, and the event loop owns the state of watches and recipes. Neither calls a listener or the
 * application's executor, so both keep working whatever those do.
 */
public final class Transport implements AutoCloseable {
    private static final int CLOSE_SECONDS_MAX = 1;

    private final Settings settings;
    private final ClientThreads threads = new ClientThreads();
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, threads);

    // The pools are separate, because listeners wait for futures, and neither may keep a holder from hearing of its
    // loss.
    private final BlockingPool listeners;
    private final BlockingPool futures;
    private final BlockingPool own;

    private final ExecutorService loopThread = new ThreadPoolExecutor(
            0,
            1,
            BlockingPool.IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            threads,
            (task, closed) -> task.run());

    /** The event loop. After {@link #close} it runs its tasks, still one at a time, on the threads that submit them. */
    public final Executor loop = new SerialExecutor(loopThread);

    /** Runs tasks on the timer. It is one object, because renewals share a stream only if their executors are equal. */
    public final Executor onTimer = this::runOnTimer;

    private final Executor dispatcher;
    private volatile @Nullable Dialer dialer;

    public Transport(Settings settings) {
        this.settings = settings;
        listeners = new BlockingPool(threads, settings.poolThreads);
        futures = new BlockingPool(threads, settings.poolThreads);
        own = new BlockingPool(threads, settings.poolThreads);
        dispatcher = new SerialExecutor(own);
        timer.setRemoveOnCancelPolicy(true);
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        timer.setKeepAliveTime(BlockingPool.IDLE_SECONDS, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
    }

    public synchronized Channel dial(EndpointAddress address) {
        if (dialer == null) {
            dialer = new Dialer(settings, threads, own, own);
        }
        return dialer.dial(address);
    }

    boolean hasDialed(Channel channel) {
        Dialer used = dialer;
        return used != null && used.hasDialed(channel);
    }

    /** Opens another channel to the same address. It returns null for a channel of the application, and after {@link #close}. */
    synchronized @Nullable Channel dialAgain(Channel channel) {
        return dialer == null || timer.isShutdown() ? null : dialer.dialAgain(channel);
    }

    /** Adds a user of a channel, who must hang up too. */
    synchronized void share(Channel channel) {
        if (dialer != null) {
            dialer.share(channel);
        }
    }

    /** Closes a channel that was dialled here, once its last user has hung up and its calls have ended. */
    synchronized void hangUp(Channel channel) {
        if (dialer != null) {
            dialer.hangUp(channel);
        }
    }

    /** Runs application code. After {@link #close} it runs on the calling thread, so that no completion is lost. */
    public void callback(Runnable task) {
        try {
            (settings.executor == null ? futures : settings.executor).execute(task);
        } catch (RejectedExecutionException e) {
            futures.execute(task);
        }
    }

    /** Like {@link #callback}, for the timer and the event loop: the application's executor may block or use its caller's thread. */
    public void dispatch(Runnable task) {
        dispatch(task, futures);
    }

    private void dispatch(Runnable task, Executor pool) {
        if (settings.executor == null) {
            pool.execute(task);
        } else {
            dispatcher.execute(() -> callback(task));
        }
    }

    /** Like {@link #dispatch}, for a task that calls a listener. */
    public void dispatchToListener(Runnable task) {
        dispatch(task, listeners);
    }

    /** Whether the client opens its channels itself. */
    public boolean dials() {
        return dialer != null;
    }

    /** The application's executor is set for each call, because gRPC needs the channel's own in order to connect. */
    CallOptions withCallbacks(CallOptions options) {
        return dials() && options.getExecutor() == null ? options.withExecutor(this::callback) : options;
    }

    /** Runs a task that does not block on the timer; after {@link #close}, on the calling thread. */
    private void runOnTimer(Runnable task) {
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
        own.execute(task);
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
        synchronized (this) {
            timer.shutdown();
        }
        try {
            closeDialerAndPools();
            threads.awaitEnd(CLOSE_SECONDS_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void closeDialerAndPools() throws InterruptedException {
        try {
            if (dialer != null) {
                dialer.close(CLOSE_SECONDS_MAX);
            }
        } finally {
            loopThread.shutdown();
            List.of(listeners, futures, own).forEach(BlockingPool::close);
        }
    }
}
