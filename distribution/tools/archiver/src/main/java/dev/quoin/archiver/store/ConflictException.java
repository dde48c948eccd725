package dev.quoin.archiver.store;

import java.io.IOException;

/** A bucket has refused a conditional write. */
public final class ConflictException extends IOException {

    private static final long serialVersionUID = 1L;

    public ConflictException(String name) {
        super("another archiver has just written " + name);
    }
}
