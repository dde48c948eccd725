package dev.quoin.client.connection;

import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** A task that is scheduled on the event loop at most once at a time. It is used only on the event loop. */
public final class DelayedTask {
    private final Transport transport;
    private final Runnable task;
    private @Nullable Future<?> scheduled;

    public DelayedTask(Transport transport, Runnable task) {
        this.transport = transport;
        this.task = task;
    }

    public boolean isScheduled() {
        return scheduled != null && !scheduled.isDone();
    }

    /** Schedules the task, unless it is scheduled already. */
    public void schedule(long nanos) {
        if (!isScheduled()) {
            scheduled = transport.scheduleOnLoop(task, nanos);
        }
    }

    public void cancel() {
        if (scheduled != null) {
            scheduled.cancel(false);
        }
    }
}
