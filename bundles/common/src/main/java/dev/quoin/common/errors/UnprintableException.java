package dev.quoin.common.errors;

import java.io.PrintWriter;
import java.io.Writer;
import java.util.Objects;

/**
 * Replaces an exception whose own methods throw, as a {@code getMessage} that formats a null field does. Logging such an exception,
 * wrapping it, or failing a {@code CompletableFuture} with it would throw too, and the failed call would never be answered.
 */
public final class UnprintableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Causes can form a cycle. */
    private static final int CAUSES_MAX = 64;

    private UnprintableException(Throwable original, Throwable failure) {
        super(original.getClass().getName() + " cannot be printed, because it or its cause throws "
                + failure.getClass().getName());
        try {
            setStackTrace(original.getStackTrace());
        } catch (Throwable ignored) {
            // This exception's own stack trace then shows where the original was caught.
        }
    }

    /** Returns the given exception if it can be printed, and otherwise a replacement with its class's name and its stack trace. */
    public static Throwable printable(Throwable thrown) {
        try {
            thrown.printStackTrace(new PrintWriter(Writer.nullWriter()));
            // Logging libraries call these methods, and printStackTrace need not.
            Throwable cause = thrown;
            for (int i = 0; cause != null && i < CAUSES_MAX; i++) {
                var unused = cause.getMessage();
                Objects.requireNonNull(cause.getStackTrace());
                cause = cause.getCause();
            }
            return thrown;
        } catch (Throwable failure) {
            return new UnprintableException(thrown, failure);
        }
    }
}
