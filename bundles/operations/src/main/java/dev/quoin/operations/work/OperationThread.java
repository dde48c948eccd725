package dev.quoin.operations.work;

import dev.quoin.api.backend.MoveRefusedException;
import dev.quoin.api.operations.Operation;
import dev.quoin.api.operations.OperationException;
import dev.quoin.api.operations.Step.Outcome;
import dev.quoin.api.trial.Secrets;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.os.FailureText;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread on which bundles are stopped, started, updated and switched, one operation at a time. Only {@link Deadlines}
 * interrupts it, and only in a plugin's code: what it stops may be writing to a store.
 */
public final class OperationThread implements AutoCloseable {

    /** The body of an operation. Returns the result message, or null if the operation ends elsewhere. */
    @FunctionalInterface
    public interface Work {
        @Nullable
        String run(RunningOperation operation) throws OperationException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(OperationThread.class);
    private static final int CLOSE_SECONDS_MAX = 5;
    private static final int THREAD_IDLE_SECONDS = 10;

    private final LongSupplier nanos;
    private final Deadlines deadlines;
    private final ThreadPoolExecutor thread;
    private @Nullable RunningOperation latest;
    private boolean closed;

    /** @param nanos a monotonic clock */
    public OperationThread(LongSupplier nanos, Deadlines deadlines) {
        this.deadlines = deadlines;
        this.nanos = nanos;
        // The queue holds one at most: another operation is refused while one is under way.
        this.thread = new ThreadPoolExecutor(
                1, 1, THREAD_IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), work -> {
                    Thread made = new Thread(work, "quoin-operations");
                    made.setDaemon(true);
                    return made;
                });
        thread.allowCoreThreadTimeOut(true);
    }

    /** Starts an operation. Throws if another is in progress. */
    public RunningOperation begin(String name, OperationPolicy policy, Work work) throws OperationException {
        return execute(name, policy, false, work);
    }

    /**
     * Like {@link #begin}, for work that calls {@link RunningOperation#cancelBy}. An earlier cancellation is
     * remembered.
     */
    public RunningOperation beginCancellable(String name, OperationPolicy policy, Work work) throws OperationException {
        return execute(name, policy, true, work);
    }

    private synchronized RunningOperation execute(String name, OperationPolicy policy, boolean cancellable, Work work)
            throws OperationException {
        refuseWhileBusy();
        RunningOperation operation = new RunningOperation(name, policy, nanos);
        deadlines.watch(operation, this::isClosed);
        if (cancellable) {
            operation.keepCancel();
        }
        latest = operation;
        thread.execute(() -> run(operation, work));
        return operation;
    }

    /** Adopts an operation that the launcher carries out, and ends it when {@code end} completes. */
    public synchronized void follow(RunningOperation operation, CompletableFuture<String> end) {
        if (!operation.equals(latest) && !end.isDone()) {
            deadlines.watch(operation, this::isClosed);
        }
        latest = operation;
        var unused = end.whenComplete((text, failure) -> {
            if (isClosed()) {
                return;
            }
            if (failure == null) {
                operation.end(Outcome.DONE, text, "");
            } else {
                Throwable cause = failure.getCause() == null ? failure : failure.getCause();
                operation.end(
                        Outcome.FAILED, deadlines.explain(FailureText.of(cause)), "See the member's log for details.");
            }
        });
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    /** The operation under way, else the last one that ended. */
    public synchronized Optional<Operation> latest() {
        return Optional.ofNullable(latest);
    }

    private void refuseWhileBusy() throws OperationException {
        if (closed) {
            throw new OperationException("the operations bundle is stopping", "Try again in a moment.");
        }
        String stuck = deadlines.stuck();
        if (!stuck.isEmpty()) {
            throw new OperationException(stuck, "No bundle can be changed until then.");
        }
        if (latest != null && !latest.step().isLast()) {
            throw new OperationException(
                    "busy: " + latest.name() + " is in progress",
                    "Wait for it (quoin follow) or cancel it (quoin cancel).");
        }
    }

    private void run(RunningOperation operation, Work work) {
        SafeCaller.run(
                () -> Optional.ofNullable(work.run(operation)).ifPresent(end -> operation.end(Outcome.DONE, end, "")),
                thrown -> {
                    OperationException e = explained(operation, thrown);
                    logCause(operation, thrown);
                    operation.end(Outcome.FAILED, deadlines.explain(e.reason()), e.advice());
                });
    }

    /** Logs the stack trace of the exception that an operation has explained. A plugin's may quote a secret. */
    private static void logCause(Operation operation, Throwable thrown) {
        Throwable cause = thrown;
        while (cause instanceof OperationException) {
            cause = cause.getCause();
        }
        if (thrown instanceof OperationException && cause != null && !(cause instanceof MoveRefusedException)) {
            StringWriter trace = new StringWriter();
            cause.printStackTrace(new PrintWriter(trace));
            LOG.atWarn()
                    .addKeyValue("stacktrace", Secrets.mask(trace.toString()))
                    .log(operation.name() + " failed with an exception");
        }
    }

    /** An operation calls the services of the bundle that it changes, which may throw anything. */
    static OperationException explained(Operation operation, Throwable thrown) {
        if (thrown instanceof OperationException known) {
            return known;
        }
        LOG.atError().setCause(thrown).log(operation.name() + " failed: " + thrown);
        return new OperationException(thrown.toString(), "The member's log has the stack trace.", thrown);
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        thread.shutdown();
        try {
            if (!thread.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                LOG.warn("an operation is still running after {} s", CLOSE_SECONDS_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
