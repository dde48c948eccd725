package dev.quoin.archiver.replay;

import dev.quoin.archiver.store.Point;
import java.io.IOException;

/** A replay has met a segment that is damaged or missing. */
public final class BrokenLogException extends IOException {
    private static final long serialVersionUID = 1L;

    private final long index;

    BrokenLogException(IOException cause, Point reached) {
        super(cause.getMessage() + "; the last point that can be restored before it is " + reached, cause);
        index = reached.index();
    }

    /** The last entry that was applied. */
    public long index() {
        return index;
    }
}
