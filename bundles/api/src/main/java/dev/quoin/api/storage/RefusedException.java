package dev.quoin.api.storage;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Signals that a provider cannot use data that may well be intact, for example because it lacks the key. The member's start or the tool
 * fails with this message, and nothing is repaired or deleted.
 */
public final class RefusedException extends IOException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message that tells the operator what is missing. It must not contain a secret. */
    public RefusedException(String message) {
        super(message);
    }

    /** Creates an exception with such a message and the underlying failure. */
    public RefusedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
