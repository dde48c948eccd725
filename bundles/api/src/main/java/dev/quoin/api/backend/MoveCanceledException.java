package dev.quoin.api.backend;

/** Signals that a {@link StoreMove} was canceled. The old store stays active. */
public final class MoveCanceledException extends BackendException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message that says why the move was canceled. */
    public MoveCanceledException(String message) {
        super(message);
    }
}
