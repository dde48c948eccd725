package dev.quoin.server.snapshot;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.forwarding.ForwardingDiskFile;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.api.snapshot.DigestChannel;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.server.config.DataDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Complete bbolt files at the index of a {@code .snap}, from which the member rebuilds a lost backend.
 *
 * <p>A file gets its final name only when it is complete, and its {@code .snap} and the WAL's snapshot record are
 * durable. The WAL is kept from the newest checkpoint on, and older checkpoints are deleted. Before the first snapshot
 * there may be one of index 0: a database from etcd or from a migration of v2 keys, which may hold data that no entry
 * does.
 *
 * <p>A checkpoint ends with its SHA-256, since bbolt has no checksum over data. Most checkpoints of earlier releases
 * have none, and neither has a {@link #link linked} one.
 *
 * <p>A checkpoint whose SHA-256 is wrong is renamed to {@code *.checkpoint.broken}, and counts as missing. The member
 * refuses to start if that is the one of index 0.
 */
public final class Checkpoints {

    private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);
    private static final String SUFFIX = DataLayout.CHECKPOINT_SUFFIX;
    private static final String UNFINISHED = ".tmp";
    private static final int INDEX_DIGITS = 16;

    /** The length of a bbolt file without a digest is a multiple of this. */
    private static final int SECTOR_BYTES = 512;

    /** A smaller database is copied in a fraction of a second. */
    private static final Threshold LINKED_BYTES_MIN = Threshold.bytes("linked-checkpoint", 32 << 20);

    /** Bytes between two syncs. One large sync at the end would stall the WAL's syncs. */
    private static final long UNSYNCED_BYTES_MAX = 4L << 20;

    private final DataDirectory directory;
    private final Disk disk;
    private final DatabaseImages images;
    private volatile Written written = Written.NOTHING;

    /** Whether the checkpoint that is being written has been given up. */
    private volatile boolean givenUp;

    /** The progress of the checkpoint that is being written; zeros while none is. */
    record Written(long bytes, long bytesTotal) {
        private static final Written NOTHING = new Written(0, 0);
    }

    public Checkpoints(DataDirectory directory, Disk disk, DatabaseImages images) {
        this.directory = directory;
        this.disk = disk;
        this.images = images;
    }

    /** Indexes of the checkpoints, newest first. */
    public synchronized List<Long> indexes() throws IOException {
        List<Long> indexes = new ArrayList<>();
        for (String name : disk.list(directory.snap())) {
            if (name.length() == INDEX_DIGITS + SUFFIX.length() && name.endsWith(SUFFIX)) {
                indexes.add(Long.parseUnsignedLong(name.substring(0, INDEX_DIGITS), 16));
            }
        }
        indexes.sort((a, b) -> Long.compareUnsigned(b, a));
        return indexes;
    }

    /** Index of the newest checkpoint, or 0. */
    long newest() throws IOException {
        List<Long> indexes = indexes();
        return indexes.isEmpty() ? 0 : indexes.get(0);
    }

    /** Writes a checkpoint of a pinned state and makes it durable. */
    public void write(long index, BackendSnapshot pinned) throws IOException {
        write(index, pinned, bytes -> true);
    }

    /** @param fits is asked repeatedly whether the disk can spare the bytes that are left; if not, the write fails */
    void write(long index, BackendSnapshot pinned, LongPredicate fits) throws IOException {
        Path file = directory.checkpoint(index);
        Path temporary = unfinished(index);
        synchronized (this) {
            givenUp = false;
        }
        disk.delete(temporary);
        var image = images.prepare(pinned);
        try (DiskFile target = disk.create(temporary)) {
            var channel = new DigestChannel(throttled(target, pinned, fits));
            image.writeTo(channel, bytes -> written = new Written(bytes, image.size()));
            channel.finish();
            target.sync();
        } catch (IOException | RuntimeException e) {
            // The usual cause is a full disk, and the WAL needs the space.
            disk.discard(temporary);
            throw e;
        } finally {
            written = Written.NOTHING;
        }
        disk.rename(temporary, file);
        disk.syncDirectory(directory.snap());
        LOG.atInfo()
                .addKeyValue("index", index)
                .addKeyValue("bytes", image.size())
                .log("saved checkpoint");
    }

    /**
     * Returns whether a bbolt file is worth {@link #link linking}. It must not end with a digest, which etcd does not update
     * when it changes the file.
     */
    public boolean isLargeWithoutDigest(Path database) throws IOException {
        try (DiskFile file = disk.openReadOnly(database)) {
            return file.size() >= LINKED_BYTES_MIN.get() && file.size() % SECTOR_BYTES == 0;
        }
    }

    /** Makes a hard link to etcd's database a durable checkpoint. The running member replaces it by one with a digest. */
    public void link(long index, Path database) throws IOException {
        Path file = directory.checkpoint(index);
        Path temporary = unfinished(index);
        try {
            disk.link(database, temporary);
            try (DiskFile linked = disk.open(temporary)) {
                linked.sync();
            }
            disk.rename(temporary, file);
        } finally {
            disk.delete(temporary);
        }
        disk.syncDirectory(directory.snap());
    }

    /** Returns whether the newest checkpoint is as {@link #link} leaves it, so that damage in it would go unnoticed. */
    boolean newestNeedsDigest() throws IOException {
        Path file = directory.checkpoint(newest());
        return disk.exists(file) && isLargeWithoutDigest(file);
    }

    private Path unfinished(long index) {
        Path file = directory.checkpoint(index);
        return file.resolveSibling(file.getFileName() + UNFINISHED);
    }

    /** Appends to a file at the store's copy rate, and syncs in pieces. */
    private WritableByteChannel throttled(DiskFile file, BackendSnapshot source, LongPredicate fits)
            throws IOException {
        WritableByteChannel end = ForwardingDiskFile.appenderOf(file);
        return new WritableByteChannel() {
            private long unsynced;

            @Override
            public int write(ByteBuffer bytes) throws IOException {
                if (givenUp) {
                    throw new IOException("the leader's snapshot needs the disk space");
                }
                int count = end.write(bytes);
                unsynced += count;
                if (unsynced >= UNSYNCED_BYTES_MAX) {
                    file.sync();
                    unsynced = 0;
                    Written progress = written;
                    if (!fits.test(progress.bytesTotal() - progress.bytes())) {
                        throw new IOException("new writes need the disk space");
                    }
                }
                source.throttle(count);
                return count;
            }

            @Override
            public boolean isOpen() {
                return end.isOpen();
            }

            @Override
            public void close() throws IOException {
                end.close();
            }
        };
    }

    /** Deletes the temporary files that a crash has left. Called before any checkpoint is written. */
    public void deleteUnfinished() throws IOException {
        for (String name : disk.list(directory.snap())) {
            if (name.endsWith(SUFFIX + UNFINISHED)) {
                disk.delete(directory.snap().resolve(name));
            }
        }
    }

    Written written() {
        return written;
    }

    /**
     * Deletes all checkpoints, and makes the one that is being written fail.
     *
     * @param spare whether the member can do without them. Whoever comes to need one after this was asked finds none.
     * @return the answer of {@code spare}
     */
    boolean giveUp(BooleanSupplier spare) throws IOException {
        List<Long> all;
        synchronized (this) {
            if (!spare.getAsBoolean()) {
                return false;
            }
            givenUp = true;
            all = indexes();
            // Freeing a large file takes long, and must not hold the lock.
            for (long index : all) {
                disk.rename(directory.checkpoint(index), unfinished(index));
            }
        }
        for (long index : all) {
            LOG.atWarn()
                    .addKeyValue("index", index)
                    .log("deleting the checkpoint to make room for the leader's snapshot; until there is a new one, a"
                            + " lost backend needs a peer or a backup");
            disk.discard(unfinished(index));
        }
        return true;
    }

    /** Deletes the checkpoints before an index, for which the WAL must have a snapshot record. */
    public void deleteBefore(long index) throws IOException {
        for (long older : indexes()) {
            if (Long.compareUnsigned(older, index) < 0) {
                disk.discard(directory.checkpoint(older));
            }
        }
    }
}
