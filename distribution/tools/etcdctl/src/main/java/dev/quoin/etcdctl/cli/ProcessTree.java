package dev.quoin.etcdctl.cli;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/** Stops a program together with the processes that it has started. */
public final class ProcessTree {
    private static final long POLL_NANOS = 20_000_000;

    private ProcessTree() {}

    /** Asks all of them to end, and kills those that are left after the grace period. */
    public static void stop(ProcessHandle program, Duration grace) {
        long began = System.nanoTime();
        // A process whose parent has ended is nobody's descendant, so each one is remembered before any gets a signal.
        Set<ProcessHandle> running = new LinkedHashSet<>(List.of(program));
        refresh(running);
        running.forEach(ProcessHandle::destroy);
        while (!running.isEmpty() && System.nanoTime() - began < grace.toNanos()) {
            LockSupport.parkNanos(POLL_NANOS);
            refresh(running);
        }
        running.forEach(ProcessHandle::destroyForcibly);
    }

    private static void refresh(Set<ProcessHandle> running) {
        running.removeIf(process -> !process.isAlive());
        List<ProcessHandle> roots = running.stream()
                .filter(process -> process.parent().filter(running::contains).isEmpty())
                .toList();
        roots.forEach(root -> root.descendants().forEach(running::add));
    }
}
