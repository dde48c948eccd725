package dev.quoin.server.snapshot;

import java.io.IOException;

/** The replicated state is intact, but the member's settings do not allow it. */
public final class RefusedStateException extends IOException {

    private static final long serialVersionUID = 1L;

    public RefusedStateException(String message) {
        super(message);
    }
}
