package dev.quoin.gocompat.errors;

import org.jspecify.annotations.Nullable;

/**
 * Forwards to {@link dev.quoin.common.errors.SafeCaller}. The Spring Boot starter 1.4 takes a class of this name from the client's
 * jar, and an application can have a later client than starter.
 */
public final class SafeCaller {
    private SafeCaller() {}

    /** Code without a result. */
    public interface Task {
        void run() throws Throwable;
    }

    /** Code with a result. */
    public interface Call<T extends @Nullable Object> {
        T call() throws Throwable;
    }

    /** Reports a failure. */
    public interface Handler {
        void failed(Throwable failure);
    }

    /** Returns the result of a call that has failed. */
    public interface Fallback<T extends @Nullable Object> {
        T failed(Throwable failure);
    }

    /** Runs the task, and returns whether it ended normally. */
    public static boolean run(Task task, Handler handler) {
        return dev.quoin.common.errors.SafeCaller.<RuntimeException>run(task::run, handler::failed);
    }

    /** Returns the result of the call, or that of the fallback if the call throws. */
    public static <T extends @Nullable Object> T call(Call<T> call, Fallback<T> fallback) {
        return dev.quoin.common.errors.SafeCaller.<T, RuntimeException>call(call::call, fallback::failed);
    }
}
