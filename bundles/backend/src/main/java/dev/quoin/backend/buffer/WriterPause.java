package dev.quoin.backend.buffer;

import dev.quoin.api.backend.BackendException;
import dev.quoin.common.errors.SafeCaller;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A pause of the writer thread between two batches, during which another thread works. It ends by itself when its time is over, so
 * that thread may hang. Transactions go on meanwhile, and their batches wait.
 */
public final class WriterPause implements AutoCloseable {

    private final CompletableFuture<@Nullable Void> begun = new CompletableFuture<>();
    private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

    /** What the writer thread does at the end of the pause. The first to complete it decides. */
    private final CompletableFuture<WriterWork.BoundaryTask> last = new CompletableFuture<>();

    private WriterPause() {}

    static WriterPause begin(BatchQueue queue, long nanosMax) throws BackendException {
        WriterPause pause = new WriterPause();
        if (!queue.atBoundary(() -> pause.hold(nanosMax))) {
            throw new BackendException("the store is closed");
        }
        Completion.await(pause.begun);
        return pause;
    }

    private void hold(long nanosMax) {
        begun.complete(null);
        SafeCaller.run(() -> last.get(nanosMax, TimeUnit.NANOSECONDS), late -> close());
        if (SafeCaller.run(last.join()::run, ended::completeExceptionally)) {
            ended.complete(null);
        }
    }

    /** Runs a task on the writer thread before its next batch, and waits for it. Returns false, without running it, if the pause is over. */
    public boolean endWith(WriterWork.BoundaryTask task) throws BackendException {
        if (!last.complete(task)) {
            return false;
        }
        Completion.await(ended);
        return true;
    }

    @Override
    public void close() {
        last.complete(() -> {});
    }
}
