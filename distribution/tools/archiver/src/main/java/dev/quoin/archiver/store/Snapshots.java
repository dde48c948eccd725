package dev.quoin.archiver.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingOutputStream;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.forwarding.ForwardingDiskFile;
import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.api.snapshot.DatabaseImage;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.common.datadir.StoreSchema;
import dev.quoin.snapshot.BboltImages;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Path;

/** Snapshot files, as {@code etcdctl snapshot save} writes them, in clear text or on the {@link TemporaryDisk}. */
public final class Snapshots {

    private static final DatabaseImages IMAGES = new BboltImages(TemporaryDisk.DISK);

    private Snapshots() {}

    public static BackendSnapshot read(Path file) throws IOException {
        return IMAGES.read(file);
    }

    /** Checks the SHA-256 at the end of a snapshot, and returns the name that it has as a base. */
    public static ArchiveFile describe(Path file, long time, String archive) throws IOException {
        if (!IMAGES.verifyDigest(file)) {
            throw new DamagedImageException("the snapshot is truncated");
        }
        try (BackendSnapshot database = read(file);
                BackendSnapshot.Lengths records = database.lengths(Bucket.KEY)) {
            long revision = Math.max(1, number(database, StoreSchema.SCHEDULED_COMPACTION));
            while (records.next()) {
                revision = Math.max(revision, ByteBuffer.wrap(records.key()).getLong());
            }
            long index = number(database, StoreSchema.CONSISTENT_INDEX);
            return new ArchiveFile(ArchiveFile.Kind.BASE, index, index, revision, time, archive);
        }
    }

    private static long number(BackendSnapshot database, String name) throws IOException {
        byte[] value = database.get(Bucket.META, name.getBytes(UTF_8));
        return value == null ? 0 : ByteBuffer.wrap(value).getLong();
    }

    /** Writes and syncs a new file, with its SHA-256. */
    public static void write(BackendSnapshot database, Disk disk, Path file, Steps steps) throws IOException {
        steps.begin("Reading the database", 0);
        DatabaseImage image = IMAGES.prepare(database);
        try (DiskFile target = disk.create(file)) {
            OutputStream out =
                    new BufferedOutputStream(Channels.newOutputStream(ForwardingDiskFile.appenderOf(target)), 1 << 20);
            HashingOutputStream hashed = new HashingOutputStream(Hashing.sha256(), out);
            image.writeTo(Channels.newChannel(hashed), steps.begin("Writing the snapshot", image.size()));
            out.write(hashed.hash().asBytes());
            out.flush();
            target.sync();
        }
    }
}
