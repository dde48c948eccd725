package dev.quoin.api.backend;

import java.nio.file.Path;

/** Another process, or another member in this one, has the store open. It is not damaged, and must not be discarded. */
public final class StoreInUseException extends BackendException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message names the locked directory. */
    public StoreInUseException(Path directory) {
        super(directory + ": in use by another process; stop that process first");
    }
}
