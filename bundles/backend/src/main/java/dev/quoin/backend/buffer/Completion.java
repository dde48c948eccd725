package dev.quoin.backend.buffer;

import dev.quoin.api.backend.BackendException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for a future uninterruptibly, and keeps the thread's interrupt status. */
final class Completion {

    private Completion() {}

    static void await(CompletableFuture<?> done) throws BackendException {
        try {
            done.join();
        } catch (CompletionException e) {
            throw failure(e);
        }
    }

    /** Waits with a time-out. It avoids {@code orTimeout}, whose timer thread would outlive the bundle. */
    static void await(CompletableFuture<?> done, long millisMax, String late) throws BackendException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisMax);
        boolean interrupted = false;
        try {
            while (!done.isDone()) {
                try {
                    done.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
                } catch (InterruptedException e) {
                    interrupted = true;
                } catch (ExecutionException e) {
                    throw failure(e);
                } catch (TimeoutException e) {
                    throw new BackendException(late + " after " + millisMax + " ms", e);
                }
            }
            await(done);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static BackendException failure(Exception e) {
        return e.getCause() instanceof BackendException cause
                ? cause
                : new BackendException(String.valueOf(e.getMessage()), e);
    }
}
