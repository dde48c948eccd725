package dev.quoin.operations.work;

import dev.quoin.api.operations.OperationException;
import dev.quoin.api.operations.Step;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Ends the operations that make no progress. A plugin that hangs is interrupted, after which the operation rolls back. If that does
 * not help, the operation fails, and no other can begin while the thread hangs. Thread-safe.
 */
public final class Deadlines {

    /** An engine may sync or count gigabytes between two reports of progress. */
    private static final int ENGINE_FACTOR = 4;
    /** Where no plugin is to blame, Quoin's own code is slow, and that has time limits of its own. */
    private static final Duration OWN_CODE_EXTRA = Duration.ofMinutes(10);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int POLLS_TO_CONFIRM = 10;
    private static final int POLLS_AFTER_INTERRUPT = 30;
    private static final String RESTART = ", and its thread cannot be ended; restart the member";

    private record Stuck(String reason, BooleanSupplier lasts) {}

    private final PluginThreads threads;

    private volatile Stuck stuck = new Stuck("", () -> false);
    /** Why the running operation must roll back, or the empty string. */
    private volatile String missed = "";

    public Deadlines(PluginThreads threads) {
        this.threads = threads;
    }

    /** Returns why the member needs a restart, or the empty string. */
    public String stuck() {
        Stuck known = stuck;
        return known.lasts().getAsBoolean() ? known.reason() : "";
    }

    /** Throws if a plugin was interrupted during this operation. It may have returned normally, with the thread's interrupt set. */
    void requireMet() throws OperationException {
        Thread.interrupted();
        if (!missed.isEmpty()) {
            throw new OperationException(
                    missed, "A plugin must not wait for long when it is started, stopped or called.");
        }
    }

    /** Puts the missed deadline before the failure that the interrupt has caused. */
    String explain(String failure) {
        String cause = missed;
        return failure.contains(cause) ? failure : cause + ": " + failure;
    }

    /** Watches an operation on a new thread, until it ends or {@code closed} is true. */
    void watch(RunningOperation operation, BooleanSupplier closed) {
        missed = "";
        AtomicBoolean canceled = new AtomicBoolean();
        operation.cancelBy(() -> {
            canceled.set(threads.find().stream().anyMatch(call -> !call.inStore()));
            return canceled.get();
        });
        Thread watcher = new Thread(() -> watch(operation, canceled, closed), "quoin-deadline");
        watcher.setDaemon(true);
        watcher.start();
        operation.listen(step -> {
            if (step.isLast()) {
                LockSupport.unpark(watcher);
            }
        });
    }

    private void watch(RunningOperation operation, AtomicBoolean canceled, BooleanSupplier closed) {
        Step last = operation.step();
        long since = System.nanoTime();
        while (!last.isLast() && !closed.getAsBoolean()) {
            Duration timeout = operation.policy().stepTimeout();
            Duration silent = Duration.ofNanos(System.nanoTime() - since);
            Duration forEngines = timeout.multipliedBy(ENGINE_FACTOR);
            if (silent.compareTo(forEngines.plus(OWN_CODE_EXTRA)) > 0) {
                stuck = new Stuck(
                        operation.name() + " has made no progress for " + silent.toSeconds() + " s" + RESTART,
                        () -> true);
            } else if ((canceled.getAndSet(false) || silent.compareTo(timeout) > 0)
                    && !interrupt(silent.compareTo(forEngines) > 0).isEmpty()) {
                since = System.nanoTime();
            }
            String reason = stuck();
            if (!reason.isEmpty()) {
                operation.cancel();
                operation.end(Step.Outcome.FAILED, reason, "It then starts with what it ran before.");
            }
            LockSupport.parkNanos(POLL_NANOS);
            Step now = operation.step();
            since = now.equals(last) ? since : System.nanoTime();
            last = now;
        }
    }

    /** Interrupts the plugins that stay in one call for a second. Returns what it found, or the empty string. */
    public String interrupt(boolean enginesToo) {
        List<PluginThreads.Call> calls = threads.find();
        calls.removeIf(call -> call.inStore() && !enginesToo);
        for (int i = 0; i < POLLS_TO_CONFIRM && !calls.isEmpty(); i++) {
            dropReturned(calls);
        }
        if (calls.isEmpty()) {
            return "";
        }
        String reason = calls.get(0).describe();
        missed = reason;
        for (int i = 0; i < POLLS_AFTER_INTERRUPT && !calls.isEmpty(); i++) {
            // SCR activates a failed component again for each of its users.
            calls.stream()
                    .filter(call -> !call.inStore())
                    .forEach(call -> call.thread().interrupt());
            dropReturned(calls);
        }
        if (calls.isEmpty()) {
            return reason;
        }
        stuck = new Stuck(reason + RESTART, calls.get(0)::isRunning);
        return reason + RESTART;
    }

    private static void dropReturned(List<PluginThreads.Call> calls) {
        LockSupport.parkNanos(POLL_NANOS);
        calls.removeIf(call -> !call.isRunning());
    }
}
