package dev.quoin.server.concurrent;

import dev.quoin.common.errors.SafeCaller;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/** Tracks which periodic tasks keep throwing, for {@code /readyz}. Any thread. */
public final class TaskFailures {

    /** A task counts as failing after this many failed runs in a row, until a run succeeds. */
    static final int FAILED_RUNS_MAX = 3;

    private final Set<String> failing = new ConcurrentSkipListSet<>();

    /** Wraps a task that one thread runs. Its exceptions still reach the timer, which logs them. */
    public Runnable tracked(String name, Runnable task) {
        return new Runnable() {
            private long failedRuns;

            @Override
            public void run() {
                SafeCaller.cleanUpOnFailure(task, () -> {
                    failedRuns++;
                    if (failedRuns == FAILED_RUNS_MAX) {
                        failing.add(name);
                    }
                });
                failedRuns = 0;
                failing.remove(name);
            }
        };
    }

    /** The names of the failing tasks, separated by commas; empty if there are none. */
    public String failing() {
        return String.join(", ", failing);
    }
}
