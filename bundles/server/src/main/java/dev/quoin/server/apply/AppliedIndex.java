package dev.quoin.server.apply;

import java.util.ArrayList;
import java.util.List;

/** The index of the last applied entry, and the tasks that wait for a higher one. */
public final class AppliedIndex {

    private record Waiter(long index, Runnable task, Runnable abandoned) {}

    private final List<Waiter> waiters = new ArrayList<>();
    private volatile long index;
    private boolean closed;

    public AppliedIndex(long index) {
        this.index = index;
    }

    public long get() {
        return index;
    }

    /** Runs a task once the index is reached: now, or later on the apply thread. */
    public void whenReached(long wanted, Runnable task) {
        whenReached(wanted, task, () -> {});
    }

    /** Runs {@code task} once the index is reached, or {@code abandoned} if the member stops before that. */
    public void whenReached(long wanted, Runnable task, Runnable abandoned) {
        synchronized (waiters) {
            if (index < wanted && !closed) {
                waiters.add(new Waiter(wanted, task, abandoned));
                return;
            }
        }
        (index < wanted ? abandoned : task).run();
    }

    /** Ends all waits, because no further entry will be applied. A request that is never answered would keep its memory charge. */
    public void close() {
        List<Waiter> ended;
        synchronized (waiters) {
            closed = true;
            ended = List.copyOf(waiters);
            waiters.clear();
        }
        ended.forEach(waiter -> waiter.abandoned().run());
    }

    /** Sets the index, and runs the tasks that waited for it. The apply thread. */
    public void reached(long newIndex) {
        List<Runnable> due = List.of();
        synchronized (waiters) {
            index = newIndex;
            if (!waiters.isEmpty()) {
                due = takeDue(newIndex);
            }
        }
        due.forEach(Runnable::run);
    }

    private List<Runnable> takeDue(long newIndex) {
        List<Runnable> due = new ArrayList<>();
        waiters.removeIf(waiter -> {
            boolean reached = waiter.index() <= newIndex;
            if (reached) {
                due.add(waiter.task());
            }
            return reached;
        });
        return due;
    }
}
