package dev.quoin.operator.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingInputStream;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.archiver.store.TemporaryDisk;
import dev.quoin.common.datadir.StoreSchema;
import dev.quoin.snapshot.bbolt.BboltFile;
import dev.quoin.snapshot.bbolt.SavedDigest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot on the {@link TemporaryDisk} that passed verification.
 *
 * @param sha256 of the whole content, as {@code sha256sum} prints it
 * @param storageVersion empty before etcd 3.6
 */
public record Snapshot(Path file, long size, String sha256, long revision, String storageVersion) {

    /** Checks the SHA-256 at the file's end, and reads every record of every bucket. */
    public static Snapshot verify(Path file, Transfer transfer) throws IOException {
        transfer.begin("verifying the snapshot");
        try {
            if (!SavedDigest.verify(TemporaryDisk.DISK, file)) {
                throw new DamagedImageException(
                        "has no SHA-256 at its end: it is truncated, or not from snapshot save");
            }
            try (BboltFile database = BboltFile.open(TemporaryDisk.DISK, file)) {
                long revision = readAll(database, transfer);
                byte[] version = meta(database, StoreSchema.STORAGE_VERSION);
                return new Snapshot(
                        file,
                        TemporaryDisk.size(file),
                        sha256(TemporaryDisk.newInputStream(file)),
                        revision,
                        version == null ? "" : new String(version, UTF_8));
            }
        } catch (DamagedImageException e) {
            throw new IOException(
                    "the snapshot is not valid: "
                            + String.valueOf(e.getMessage()).replace(file + ": ", ""),
                    e);
        }
    }

    /** Returns the revision: that of the last record, or of a later compaction. */
    private static long readAll(BboltFile database, Transfer transfer) throws IOException {
        if (!database.bucketNames().containsAll(List.of(Bucket.KEY.etcdName(), Bucket.META.etcdName()))) {
            throw new DamagedImageException("it is not an etcd database");
        }
        long revision = 1;
        for (String bucket : database.bucketNames()) {
            boolean history = bucket.equals(Bucket.KEY.etcdName());
            try (BackendSnapshot.Cursor records = database.scan(bucket)) {
                while (records.next()) {
                    transfer.advance(records.value().length);
                    revision = history ? Math.max(revision, mainRevision(records.key())) : revision;
                }
            }
        }
        for (String name : List.of(StoreSchema.SCHEDULED_COMPACTION, StoreSchema.FINISHED_COMPACTION)) {
            byte[] compacted = meta(database, name);
            revision = compacted == null ? revision : Math.max(revision, mainRevision(compacted));
        }
        return revision;
    }

    private static byte @Nullable [] meta(BboltFile database, String name) throws IOException {
        return database.get(Bucket.META, name.getBytes(UTF_8));
    }

    private static long mainRevision(byte[] key) throws DamagedImageException {
        if (key.length <= 2 * Long.BYTES || key[Long.BYTES] != '_') {
            throw new DamagedImageException("a record has no revision");
        }
        return ByteBuffer.wrap(key).getLong();
    }

    /** Reads the stream to its end and closes it. */
    public static String sha256(InputStream content) throws IOException {
        try (HashingInputStream hashing = new HashingInputStream(Hashing.sha256(), content)) {
            hashing.transferTo(OutputStream.nullOutputStream());
            return hashing.hash().toString();
        }
    }
}
