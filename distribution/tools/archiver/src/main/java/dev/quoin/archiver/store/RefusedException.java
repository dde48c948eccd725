package dev.quoin.archiver.store;

import java.io.IOException;

/** A failure that a retry cannot fix. The message says what to do. */
public sealed class RefusedException extends IOException permits MissingDataException {

    private static final long serialVersionUID = 1L;

    public RefusedException(String message) {
        super(message);
    }
}
