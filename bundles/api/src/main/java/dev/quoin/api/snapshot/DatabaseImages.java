package dev.quoin.api.snapshot;

import dev.quoin.api.backend.BackendSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * The service that reads and writes bbolt files, the format of backups and of the databases that etcd members exchange.
 * Any thread may call its methods, which block on disk I/O.
 */
@ConsumerType
public interface DatabaseImages {

    /**
     * Scans a snapshot to compute the layout of its bbolt file, which {@link DatabaseImage#writeTo} then writes. The
     * data is not held in memory. The caller closes the snapshot after the last use of the image.
     */
    DatabaseImage prepare(BackendSnapshot snapshot) throws IOException;

    /**
     * Opens a bbolt file for reading, without verifying a digest at its end. The caller closes the result, which closes
     * the file.
     *
     * @throws DamagedImageException if the file is truncated or damaged
     */
    StoredImage read(Path file) throws IOException;

    /**
     * Verifies the file's digest, if it has one, and then opens the file like {@link #read}. Do not use this for the
     * {@code db} file in etcd's data directory, because etcd modifies that file without updating the digest.
     */
    default StoredImage readVerified(Path file) throws IOException {
        verifyDigest(file);
        return read(file);
    }

    /**
     * Reads the whole file to verify the SHA-256 digest that {@code snapshot save} appends to a database.
     *
     * @return true if the digest matches, or false if the file's length shows that it has no digest
     * @throws DamagedImageException if the digest does not match
     */
    boolean verifyDigest(Path file) throws IOException;
}
