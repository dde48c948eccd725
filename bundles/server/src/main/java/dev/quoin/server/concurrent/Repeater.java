package dev.quoin.server.concurrent;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Repeats a task for as long as it returns true. It has no thread before its first {@link #wake}. Any thread. */
public final class Repeater implements AutoCloseable {
    private final MemberExecutors executors;
    private final String name;
    private final long millis;
    private final BooleanSupplier task;

    // Guarded by this.
    private MemberExecutors.@Nullable Timer timer;
    private boolean scheduled;
    private boolean closed;

    public Repeater(MemberExecutors executors, String name, long millis, BooleanSupplier task) {
        this.executors = executors;
        this.name = name;
        this.millis = millis;
        this.task = task;
    }

    /** Makes sure that a run begins after this call. */
    public synchronized void wake() {
        if (!scheduled && !closed) {
            scheduled = true;
            if (timer == null) {
                timer = executors.timer(name);
            }
            timer.after(millis, this::run);
        }
    }

    private void run() {
        synchronized (this) {
            scheduled = false;
        }
        boolean again = true;
        try {
            again = task.getAsBoolean();
        } finally {
            if (again) {
                wake();
            }
        }
    }

    @Override
    public void close() {
        MemberExecutors.Timer started;
        synchronized (this) {
            closed = true;
            started = timer;
        }
        if (started != null) {
            started.close();
        }
    }
}
