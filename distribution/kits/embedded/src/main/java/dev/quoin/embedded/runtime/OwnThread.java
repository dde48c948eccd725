package dev.quoin.embedded.runtime;

import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * Work on frameworks, on a thread of its own: the caller's thread may be interrupted, which would close files
 * under the storage engine, and has a class loader that the product must not see.
 */
public final class OwnThread {
    private OwnThread() {}

    /** Starts work. The class loader becomes that of all threads that the work starts. */
    public static <T> CompletableFuture<T> start(String name, ClassLoader loader, Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Thread thread = new Thread(
                () -> {
                    try {
                        result.complete(work.call());
                    } catch (Throwable e) {
                        result.completeExceptionally(e);
                    }
                },
                name);
        thread.setDaemon(true);
        thread.setContextClassLoader(loader);
        thread.start();
        return result;
    }

    /**
     * Waits uninterruptibly, so that work that has begun is never abandoned.
     *
     * @param failure makes the exception to throw from that of the work
     */
    public static <T> T await(CompletableFuture<T> work, Function<Throwable, RuntimeException> failure) {
        try {
            return work.join();
        } catch (CompletionException e) {
            throw failure.apply(Objects.requireNonNullElse(e.getCause(), e));
        }
    }
}
