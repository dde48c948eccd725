package dev.quoin.v3.call;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** The event loop of a call. */
public final class EventLoop {

    private final EventExecutor executor;
    private final Mailbox mailbox;

    EventLoop(EventExecutor executor) {
        this.executor = executor;
        this.mailbox = new Mailbox(executor);
    }

    /** Runs a task at once if the caller is on the loop, and otherwise queues it there. Any thread may call it. */
    public void run(Runnable task) {
        if (executor.inEventLoop()) {
            task.run();
        } else {
            mailbox.put(task);
        }
    }

    /** Queues a task on the loop, even if the caller is on it. Any thread may call it. */
    public void later(Runnable task) {
        mailbox.put(task);
    }

    /** Runs a task periodically on the loop, until the timer is cancelled or the loop ends. */
    public Timer every(long millis, Runnable task) {
        var scheduled =
                executor.scheduleWithFixedDelay(() -> Mailbox.runLogged(task), millis, millis, TimeUnit.MILLISECONDS);
        return () -> scheduled.cancel(false);
    }

    /**
     * Runs a task on the loop after a delay. The task is dropped if the loop ends first or does not support timers. Any
     * thread may call it.
     */
    public Timer after(long millis, Runnable task) {
        try {
            var scheduled = executor.schedule(() -> Mailbox.runLogged(task), millis, TimeUnit.MILLISECONDS);
            return () -> scheduled.cancel(false);
        } catch (RejectedExecutionException | UnsupportedOperationException e) {
            return () -> {};
        }
    }

    /** Whether {@link #after} runs its task. A transport without event loops has no timers. */
    public boolean hasTimers() {
        return !(executor instanceof ImmediateEventExecutor);
    }

    boolean ended() {
        return executor.isShuttingDown();
    }

    /** A scheduled task. */
    public interface Timer {
        void cancel();
    }
}
