package dev.quoin.backend.migration;

import dev.quoin.api.backend.BackendException;

/** Signals that a copy did not return what was written to it. The store itself is intact. */
final class CopyDiffersException extends BackendException {

    private static final long serialVersionUID = 1L;

    CopyDiffersException(String difference) {
        super("the copy differs from the store: " + difference);
    }

    /** For a copy that is damaged when it is opened again. */
    CopyDiffersException(BackendException damage) {
        super("the copy differs from the store: " + damage.getMessage(), damage);
    }
}
