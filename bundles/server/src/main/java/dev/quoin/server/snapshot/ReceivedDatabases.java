package dev.quoin.server.snapshot;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.CopiedFiles;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.peer.SnapshotSink;
import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.config.FreeSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The databases of received snapshots, until they are installed. A bbolt file is {@code <index>.snap.db}, as in etcd,
 * and the files of a store are in {@code <index>.snap.store}. An incomplete transfer is {@code tmp<number>}.
 */
public final class ReceivedDatabases {

    private static final Logger LOG = LoggerFactory.getLogger(ReceivedDatabases.class);
    private static final byte[] FIRST = {};
    private static final String DATABASE = ".snap.db";
    private static final String STORE = ".snap.store";
    static final String UNFINISHED = "tmp";
    private static final int INDEX_DIGITS = 16;
    private static final long EVERY_INDEX = -1;

    /** An engine's files may be this many times as large as the bbolt file that they are filled from. */
    private static final int ENGINE_OVERHEAD = 2;

    private final DataDirectory directory;
    private final Disk disk;
    private final DatabaseImages images;
    private final AtomicLong unfinished = new AtomicLong();

    public ReceivedDatabases(DataDirectory directory, Disk disk, DatabaseImages images) {
        this.directory = directory;
        this.disk = disk;
        this.images = images;
    }

    /**
     * The sink for an incoming database. Any thread.
     *
     * @param mediaType the request's content type; any but that of a {@link StoreStream} means a bbolt file, as in
     *     etcd
     */
    public SnapshotSink sink(String mediaType) {
        long number = unfinished.incrementAndGet();
        return mediaType.equals(StoreStream.MEDIA_TYPE)
                ? new StoreSink(disk, directory.snap().resolve(UNFINISHED + number + STORE))
                : new DatabaseSink(disk, directory.snap().resolve(UNFINISHED + number));
    }

    /**
     * Gives a complete database its final name. A bbolt file is checked first, by reading all of it. A refused database
     * is deleted.
     *
     * @param index the snapshot's index, which the database must have reached
     * @throws DamagedImageException if it is damaged, with the reason
     */
    public void accept(Path database, long index) throws IOException {
        try {
            if (isStore(database)) {
                if (disk.exists(store(index))) {
                    // Raft may have accepted the earlier transfer, and the log may depend on it.
                    disk.delete(database);
                } else {
                    disk.rename(database, store(index));
                }
            } else {
                try (BackendSnapshot image = images.read(database)) {
                    check(image, index);
                }
                disk.rename(database, path(index));
            }
            disk.syncDirectory(directory.snap());
        } catch (IOException | RuntimeException e) {
            disk.delete(database);
            throw e;
        }
    }

    /** An estimate of the disk space that installing a complete database takes. A store's files are used as they are. */
    long bytesToInstall(Path database) throws IOException {
        if (isStore(database)) {
            return 0;
        }
        try (DiskFile file = disk.openReadOnly(database)) {
            return ENGINE_OVERHEAD * file.size();
        }
    }

    /** Whether the disk has room to install a database beside all that it holds. */
    public boolean hasRoomToInstall(long index) throws IOException {
        return new FreeSpace(disk, directory).getAsLong() - bytesToInstall(location(index))
                >= CheckpointSaver.SPARE_BYTES;
    }

    /** Opens a complete bbolt file that has not been accepted yet. */
    BackendSnapshot read(Path database) throws IOException {
        return images.read(database);
    }

    /** Deletes a complete database that is not going to be accepted. */
    void refuse(Path database) throws IOException {
        disk.delete(database);
    }

    private static boolean isStore(Path received) {
        return received.toString().endsWith(STORE);
    }

    public boolean has(long index) {
        return disk.exists(path(index)) || disk.exists(store(index));
    }

    /** The file or directory of a database for which {@link #has} is true. */
    public Path location(long index) {
        return disk.exists(store(index)) ? store(index) : path(index);
    }

    /** The received files of a store; null if none came with this index. */
    @Nullable
    public CopiedFiles files(long index) throws IOException {
        return disk.exists(store(index)) ? StoreSink.files(disk, store(index)) : null;
    }

    /** The key index that came with the files of a store. */
    DiskFile keyIndex(long index) throws IOException {
        return disk.openReadOnly(store(index).resolve(StoreSink.INDEX));
    }

    BackendSnapshot open(long index) throws IOException {
        return images.readVerified(path(index));
    }

    /**
     * Called once the snapshot is durably installed. A bbolt file becomes the checkpoint. The files of a store are
     * deleted, and the caller must write a checkpoint.
     */
    public void taken(long index, Checkpoints checkpoints) throws IOException {
        if (disk.exists(path(index))) {
            disk.rename(path(index), directory.checkpoint(index));
            disk.syncDirectory(directory.snap());
        }
        checkpoints.deleteBefore(index);
        deleteUpTo(index);
    }

    /** At a start, takes the database of the snapshot that the log continues. Raft never accepted the others, which are deleted. */
    public void settle(long index, Checkpoints checkpoints) throws IOException {
        if (has(index)) {
            taken(index, checkpoints);
        }
        deleteUpTo(EVERY_INDEX);
    }

    /** Deletes the databases of the snapshots up to an index. */
    public void deleteUpTo(long index) throws IOException {
        for (String name : disk.list(directory.snap())) {
            OptionalLong of = indexOf(name);
            if (of.isPresent() && Long.compareUnsigned(of.getAsLong(), index) <= 0) {
                disk.delete(directory.snap().resolve(name));
                LOG.atInfo().addKeyValue("path", name).log("deleted a database snapshot that is no longer needed");
            }
        }
    }

    /** Deletes the incomplete transfers that a crash has left. Called before any snapshot is received. */
    public void deleteUnfinished() throws IOException {
        for (String name : disk.list(directory.snap())) {
            if (name.matches(UNFINISHED + "[0-9]+(\\.snap\\.store|\\.tree)?")) {
                disk.delete(directory.snap().resolve(name));
            }
        }
    }

    private static OptionalLong indexOf(String name) {
        String suffix = name.endsWith(STORE) ? STORE : DATABASE;
        boolean received = name.length() == INDEX_DIGITS + suffix.length()
                && name.endsWith(suffix)
                && !name.startsWith(UNFINISHED);
        return received
                ? OptionalLong.of(Long.parseUnsignedLong(name.substring(0, INDEX_DIGITS), 16))
                : OptionalLong.empty();
    }

    /** Reads all records, which finds damage, and checks that they reach an index. */
    public static void check(BackendSnapshot image, long index) throws IOException {
        for (Bucket bucket : Bucket.values()) {
            if (bucket.inImages()) {
                try (BackendSnapshot.Cursor cursor = image.scan(bucket, FIRST, null)) {
                    boolean more = cursor.next();
                    while (more) {
                        more = cursor.next();
                    }
                }
            }
        }
        checkReached(ConsistentIndex.read(image), index);
    }

    /** Refuses a database that ends before its snapshot. */
    static void checkReached(long reached, long index) throws DamagedImageException {
        if (reached < index) {
            throw new DamagedImageException("the database ends at index " + reached + ", before its snapshot's"
                    + " index " + index + ": the entries in between would be lost");
        }
    }

    private Path path(long index) {
        return directory.snap().resolve(String.format("%016x%s", index, DATABASE));
    }

    private Path store(long index) {
        return directory.snap().resolve(String.format("%016x%s", index, STORE));
    }
}
