package dev.quoin.api.wal;

import java.io.IOException;

/**
 * Signals that a write-ahead log cannot be used, for example because it is locked or malformed. The message tells the
 * operator what is wrong and where.
 */
public class WalException extends IOException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message for the operator. */
    public WalException(String message) {
        super(message);
    }

    /** Creates an exception with a message for the operator and the underlying failure. */
    public WalException(String message, Throwable cause) {
        super(message, cause);
    }
}
