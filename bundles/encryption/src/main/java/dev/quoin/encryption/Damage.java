package dev.quoin.encryption;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how the reader of a file learns that it is damaged. Normally the read fails. But the member repairs some files when their
 * checksums are wrong, and reads the WAL beyond the damage to do so, whereas a failed read stops it. In those files a damaged range
 * reads as bytes of 0xff, which are neither valid nor a torn write. Bytes that are not authentic are never returned.
 */
final class Damage {

    private static final Logger LOG = LoggerFactory.getLogger(Damage.class);
    private static final Pattern REPAIRED = Pattern.compile(".*\\.(wal|snap|checkpoint|synced)|state|active");

    private final Path file;
    private boolean logged;

    Damage(Path file) {
        this.file = file;
    }

    /** Returns only if the reader is to get {@link #fill} in place of the damaged bytes. */
    void found(long offset) throws DamagedFileException {
        DamagedFileException damage = new DamagedFileException(file, offset);
        if (!REPAIRED.matcher(String.valueOf(file.getFileName())).matches()) {
            throw damage;
        }
        if (!logged) {
            logged = true;
            LOG.warn("{}", damage.getMessage());
        }
    }

    static void fill(ByteBuffer target, int bytes) {
        for (int i = 0; i < bytes; i++) {
            target.put((byte) 0xff);
        }
    }
}
