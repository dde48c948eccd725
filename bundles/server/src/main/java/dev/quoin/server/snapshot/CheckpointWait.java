package dev.quoin.server.snapshot;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.StateStore.Checkpoint.Watcher;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Blocks until a checkpoint is saved. Reports the progress to a {@link Watcher}, which may cancel the wait.
 *
 * @param stopping whether the member is stopping; its executors then drop tasks, so an attempt may never end
 */
record CheckpointWait(Checkpoints checkpoints, Watcher watcher, BooleanSupplier stopping) {

    private static final Logger LOG = LoggerFactory.getLogger(CheckpointWait.class);
    private static final long REPORT_MILLIS = 200;
    private static final long RETRY_NANOS = 20_000_000;

    /** @param attempt begins a checkpoint; its result is false if it must be tried again */
    void run(Supplier<Future<Boolean>> attempt) throws BackendException {
        boolean saved = false;
        while (!saved && wanted()) {
            saved = await(attempt.get());
            if (!saved) {
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    private boolean wanted() {
        Checkpoints.Written written = checkpoints.written();
        return watcher.hear(written.bytes(), written.bytesTotal());
    }

    private boolean await(Future<Boolean> outcome) throws BackendException {
        while (!stopping.getAsBoolean()) {
            if (!wanted()) {
                return false;
            }
            try {
                return outcome.get(REPORT_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                LOG.debug("waiting for a checkpoint");
            } catch (InterruptedException | ExecutionException e) {
                throw new BackendException("cannot write a checkpoint: " + e.getMessage(), e);
            }
        }
        throw new BackendException("cannot write a checkpoint: the member is stopping");
    }
}
