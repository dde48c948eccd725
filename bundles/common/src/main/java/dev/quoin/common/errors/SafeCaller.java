package dev.quoin.common.errors;

import org.jspecify.annotations.Nullable;

/**
 * Calls code that may throw anything, on the caller's thread. A plugin or an application can throw an {@code Error}, a checked
 * exception that it does not declare, as Kotlin does, or an exception whose own methods throw. The handler gets each of them in a
 * form that is safe to log and to wrap. What the handler throws reaches the caller.
 */
public final class SafeCaller {
    private SafeCaller() {}

    /** Code without a result. */
    public interface Task {
        void run() throws Throwable;
    }

    /** Code with a result. */
    public interface Call<T extends @Nullable Object, X extends Throwable> {
        T call() throws X;
    }

    /** Reports a failure, or throws an exception of ours for it. */
    public interface Handler<X extends Exception> {
        void failed(Throwable failure) throws X;
    }

    /** Returns the result of a call that has failed, or throws an exception of ours. */
    public interface Fallback<T extends @Nullable Object, X extends Exception> {
        T failed(Throwable failure) throws X;
    }

    /** Runs the task, and returns whether it ended normally. */
    public static <X extends Exception> boolean run(Task task, Handler<X> handler) throws X {
        try {
            task.run();
            return true;
        } catch (Throwable e) {
            handler.failed(UnprintableException.printable(e));
            return false;
        }
    }

    /** Returns the result of the call, or that of the fallback if the call throws. */
    public static <T extends @Nullable Object, X extends Exception> T call(
            Call<T, Throwable> call, Fallback<T, X> fallback) throws X {
        try {
            return call.call();
        } catch (Throwable e) {
            return fallback.failed(UnprintableException.printable(e));
        }
    }

    /** Returns the result of the call. If the call throws, closes the resource and passes the exception on unchanged. */
    public static <T extends @Nullable Object, X extends Exception> T closeOnFailure(
            AutoCloseable resource, Call<T, X> call) throws X {
        try {
            return call.call();
        } catch (Throwable e) {
            run(resource::close, closing -> {
                // A resource that has failed may throw the same exception again.
                if (!closing.equals(e)) {
                    e.addSuppressed(closing);
                }
            });
            throw e;
        }
    }

    /** Runs the task. If it throws, runs the clean-up and passes the exception on unchanged. */
    public static void cleanUpOnFailure(Runnable task, Runnable cleanUp) {
        try {
            task.run();
        } catch (Throwable e) {
            cleanUp.run();
            throw e;
        }
    }
}
