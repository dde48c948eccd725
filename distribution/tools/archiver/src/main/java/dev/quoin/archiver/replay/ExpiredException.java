package dev.quoin.archiver.replay;

import dev.quoin.archiver.store.Point;
import java.io.IOException;

/** The archiver has pruned the files that a replay was about to read. */
public final class ExpiredException extends IOException {
    private static final long serialVersionUID = 1L;

    ExpiredException(Point oldest) {
        super("the oldest files have expired while they were read; the archive now begins with " + oldest);
    }
}
