package dev.quoin.ctl.offline;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.snapshot.bbolt.BboltFile;
import dev.quoin.snapshot.bbolt.LaidOutImage;
import dev.quoin.snapshot.bbolt.SavedDigest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * A database as a bbolt file shows it: a file may lack some of etcd's buckets or have others, and has free pages.
 *
 * @param database stays the caller's to close
 */
public record ImageFile(BackendSnapshot database) {
    /** Returns whether the path is a file that ends with a SHA-256 digest. */
    public static boolean hasDigest(Disk disk, Path path) throws IOException {
        if (!Files.isRegularFile(path)) {
            return false;
        }
        try (DiskFile file = disk.openReadOnly(path)) {
            return SavedDigest.isPresent(file.size());
        }
    }

    /** Writes the database into an empty file in one pass, and reports the number of bytes written so far. */
    public void writeTo(DiskFile target, LongConsumer progress) throws IOException {
        LaidOutImage.write(database, target, progress);
    }

    /** Returns the size if it is known without reading the database, and otherwise 0. */
    public long knownSize() {
        return database instanceof BboltFile file ? file.allocatedBytes() : 0;
    }

    /** The names of the buckets, in order. */
    public List<String> buckets() {
        return database instanceof BboltFile file
                ? file.bucketNames()
                : Stream.of(Bucket.values())
                        .filter(Bucket::inImages)
                        .map(Bucket::etcdName)
                        .toList();
    }

    /** All pairs of one of {@link #buckets}. */
    public BackendSnapshot.Cursor scan(String name) throws BackendException {
        if (database instanceof BboltFile file) {
            return file.scan(name);
        }
        Bucket bucket = Stream.of(Bucket.values())
                .filter(one -> one.etcdName().equals(name))
                .findAny()
                .orElseThrow();
        return database.scan(bucket, new byte[0], null);
    }

    /** The size that bbolt reports; for a backend, that of its snapshot. */
    public long size() throws IOException {
        return database instanceof BboltFile file
                ? file.allocatedBytes()
                : LaidOutImage.over(database).size();
    }
}
