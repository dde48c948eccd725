package dev.quoin.api.backend;

/**
 * Signals that the engine of a store is not installed, or has stopped. The store is unchanged, and should not be
 * discarded.
 */
public final class EngineMissingException extends BackendException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message for the operator. */
    public EngineMissingException(String message) {
        super(message);
    }
}
