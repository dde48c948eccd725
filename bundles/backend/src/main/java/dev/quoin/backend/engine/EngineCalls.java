package dev.quoin.backend.engine;

import dev.quoin.api.backend.BackendException;
import dev.quoin.common.errors.SafeCaller;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * Makes the calls into one engine, and translates what they throw. Any thread.
 *
 * <p>An engine's failure to open is a {@code DamagedStoreException}, unless an error of the operating system is among
 * its causes.
 */
record EngineCalls(String engine) {

    <T extends @Nullable Object> T call(SafeCaller.Call<T, Throwable> call) throws BackendException {
        return SafeCaller.<T, BackendException>call(call, e -> {
            throw translate(e);
        });
    }

    void run(SafeCaller.Task task) throws BackendException {
        SafeCaller.run(task, e -> {
            throw translate(e);
        });
    }

    /** For a method that declares no exception. */
    <T> T callUnchecked(SafeCaller.Call<T, Throwable> call) {
        return SafeCaller.call(call, e -> {
            throw unchecked(e);
        });
    }

    void runUnchecked(SafeCaller.Task task) {
        SafeCaller.run(task, e -> {
            throw unchecked(e);
        });
    }

    private UncheckedIOException unchecked(Throwable thrown) {
        BackendException failure = translate(thrown);
        return new UncheckedIOException(failure.getMessage(), failure);
    }

    BackendException translate(Throwable thrown) {
        return thrown instanceof BackendException declared
                ? declared
                : new EngineFaultException("storage engine " + engine + ": " + describe(thrown), thrown);
    }

    /** An error such as {@link ExceptionInInitializerError} has no message, and only its cause says what went wrong. */
    private static String describe(Throwable thrown) {
        Throwable cause = thrown.getCause();
        return thrown.getMessage() == null && cause != null ? thrown + ": " + cause : thrown.toString();
    }
}
