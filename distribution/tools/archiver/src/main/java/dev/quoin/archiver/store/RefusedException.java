package dev.quoin.archiver.store;

import java.io.IOException;

/** A failure that a retry cannot fix. The message says what to do. */
public final class RefusedException extends IOException {

    private static final long serialVersionUID = 1L;

    public RefusedException(String message) {
        super(message);
    }
}
