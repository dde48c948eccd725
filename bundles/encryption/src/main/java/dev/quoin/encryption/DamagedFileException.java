package dev.quoin.encryption;

import java.io.IOException;
import java.nio.file.Path;

/** Signals that bytes of an encrypted file are not those that were written. A wrong key is never the cause. */
final class DamagedFileException extends IOException {

    private static final long serialVersionUID = 1L;

    DamagedFileException(Path file, long offset) {
        super(file + ": the encrypted file is damaged at offset " + offset);
    }
}
