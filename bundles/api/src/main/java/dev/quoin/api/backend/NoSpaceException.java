package dev.quoin.api.backend;

/**
 * Signals that a write failed because the disk is full. The store can still be read, but no longer written. When it is
 * reopened with free space available, it contains everything that was committed.
 */
public final class NoSpaceException extends BackendException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message for the operator and the underlying failure. */
    public NoSpaceException(String message, Throwable cause) {
        super(message, cause);
    }
}
