package dev.quoin.itests.support;

/** An exception of other people's code: it is checked but undeclared, and printing it fails. */
public final class CarelessException extends Exception {
    private static final long serialVersionUID = 1;

    /** Throws a new instance. The result only lets the caller write a {@code throw} statement. */
    public static RuntimeException raise() {
        return undeclared(new CarelessException());
    }

    /** Throws a checked exception without declaring it, as code in Kotlin does. */
    @SuppressWarnings("unchecked") // The cast is erased.
    public static <T extends Throwable> RuntimeException undeclared(Throwable thrown) throws T {
        throw (T) thrown;
    }

    @Override
    public String getMessage() {
        throw new AssertionError("there is no message");
    }

    @Override
    public StackTraceElement[] getStackTrace() {
        throw new UnsupportedOperationException();
    }
}
