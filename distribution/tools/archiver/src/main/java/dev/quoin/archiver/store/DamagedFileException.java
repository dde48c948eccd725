package dev.quoin.archiver.store;

import java.io.IOException;

/** A file of an archive is not what its name and its checksum say. */
public final class DamagedFileException extends IOException {

    private static final long serialVersionUID = 1L;

    public DamagedFileException(ArchiveFile file, String reason) {
        super(file.name() + " is damaged: " + reason);
    }
}
