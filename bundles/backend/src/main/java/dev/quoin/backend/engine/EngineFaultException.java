package dev.quoin.backend.engine;

import dev.quoin.api.backend.BackendException;

/** Signals a defect in an engine's code. The store is not taken to be damaged, since another version may read it. */
public final class EngineFaultException extends BackendException {

    private static final long serialVersionUID = 1L;

    public EngineFaultException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns what the engine threw, for one of this class, and any other failure as it is. */
    public static Throwable unwrap(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof EngineFaultException && cause != null ? cause : failure;
    }
}
