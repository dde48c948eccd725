package dev.quoin.api.backend;

import java.io.IOException;

/**
 * Signals that a storage operation failed. The message describes the failure and what the operator can do about it.
 * After an engine has failed, its store must not be written again.
 */
public class BackendException extends IOException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message for the operator. */
    public BackendException(String message) {
        super(message);
    }

    /** Creates an exception with a message for the operator and the underlying failure. */
    public BackendException(String message, Throwable cause) {
        super(message, cause);
    }
}
