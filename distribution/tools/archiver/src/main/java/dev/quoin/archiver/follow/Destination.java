package dev.quoin.archiver.follow;

import dev.quoin.archiver.store.ArchiveStore;
import java.io.IOException;
import java.nio.file.Path;

/** Where an archiver writes. Any thread. */
public interface Destination {

    /** The caller closes it. */
    ArchiveStore open() throws IOException;

    /** A new local file with room for a snapshot. The caller deletes it. */
    Path newFile() throws IOException;

    /** Creates a local file for a segment that waits for the store. The caller deletes it. */
    default Path newSpoolFile() throws IOException {
        return newFile();
    }
}
