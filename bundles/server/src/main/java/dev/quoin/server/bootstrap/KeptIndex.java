package dev.quoin.server.bootstrap;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.env.FileStart;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.mvcc.IndexImage;
import dev.quoin.api.mvcc.MvccOptions;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.mvcc.MvccStores;
import dev.quoin.server.config.DataDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the key index in {@code member/snap/index}, and opens a member's key-value state with it, so that a start reads only
 * the records that are newer. The format is in {@code bundles/mvcc/FORMAT.md}.
 *
 * <p>The file begins with a random ID, which is written to the store once the file is complete. A store that holds this ID
 * therefore descends from the state that was saved. A store that was restored, rebuilt or cut back to an earlier state lacks it.
 *
 * <p>A start with the saved index does not verify all records, so the background checksum scan then begins at once.
 */
public final class KeptIndex implements MvccStores {

    /** A new process reads all records of a smaller store, which takes little time, and finds damage before the member serves. */
    static final Threshold LARGE_STORE_BYTES = Threshold.bytes("large-store", 16 << 20);

    private static final Logger LOG = LoggerFactory.getLogger(KeptIndex.class);
    private static final byte[] ID_KEY = "key-index".getBytes(StandardCharsets.UTF_8);
    private static final int ID_BYTES = 128;

    /** The file is synced in pieces, or the kernel would write it back all at once and stall the WAL. */
    private static final long UNSYNCED_BYTES_MAX = 4 << 20;

    /** A large store's index is not saved if that could leave less free space than this. */
    private static final long FREE_BYTES_MIN = 256 << 20;

    private final MvccStores stores;
    private final Disk disk;
    private final Path file;
    private final Path temporary;
    private final Path snap;
    private final String process;
    private volatile boolean discarded;
    private volatile boolean unverified;

    public KeptIndex(MvccStores stores, DataDirectory directory, Disk disk) {
        this(stores, directory, disk, thisProcess());
    }

    KeptIndex(MvccStores stores, DataDirectory directory, Disk disk, String process) {
        this.stores = stores;
        this.disk = disk;
        this.file = directory.keptIndex();
        this.snap = directory.snap();
        this.temporary = Path.of(file + ".tmp");
        this.process = process;
    }

    /** Includes the start time, because process ids are reused, in a container at each start. */
    private static String thisProcess() {
        ProcessHandle self = ProcessHandle.current();
        return self.pid() + "@"
                + self.info().startInstant().map(Object::toString).orElse("?" + System.nanoTime());
    }

    /** Returns whether a new process would use a saved index of this store. */
    static boolean isLarge(StateStore store) {
        return store.durable() && store.sizeInUse() >= LARGE_STORE_BYTES.get();
    }

    /** Returns whether a large store was opened with a saved index, so that its records may not have been verified. */
    public boolean unverified() {
        return unverified;
    }

    /** Returns whether the disk has room for the index, which is smaller than its estimated heap. */
    boolean hasRoom(MvccStore keyValues) throws IOException {
        return disk.usableBytes(snap) - keyValues.heapBytes() >= FREE_BYTES_MIN;
    }

    /**
     * Replaces the file with an image of {@code store}'s index. Returns false, and leaves the file, if a compaction made the
     * image unusable. The file need not be durable, because its checksums show what a loss of power has left of it.
     *
     * @param canceled polled while the image is written; the call fails when it returns true
     */
    synchronized boolean save(StateStore store, IndexImage image, BooleanSupplier canceled) throws IOException {
        if (discarded || canceled.getAsBoolean()) {
            return false;
        }
        byte[] id = Arrays.copyOf((process + " " + UUID.randomUUID()).getBytes(StandardCharsets.UTF_8), ID_BYTES);
        try {
            try (DiskFile target = disk.create(temporary)) {
                Appender end = new Appender(target, canceled);
                end.write(ByteBuffer.wrap(id));
                image.writeTo(end);
            }
            if (!image.reusable()) {
                return false;
            }
            StoreTxn txn = store.begin();
            txn.put(Bucket.LOCAL, ID_KEY, id);
            txn.end();
            store.commit(Durability.BUFFERED);
            disk.rename(temporary, file);
            return true;
        } finally {
            disk.delete(temporary);
            if (discarded) {
                disk.delete(file);
            }
        }
    }

    /** Deletes the file, after a save that is under way. */
    synchronized void delete() throws IOException {
        disk.delete(file);
    }

    /**
     * Deletes the file and saves no other, so that the next start reads all records, and rebuilds the store if one is damaged.
     * Any thread may call this method.
     */
    public void discard() {
        discarded = true;
        try {
            disk.delete(file);
        } catch (IOException e) {
            LOG.atWarn()
                    .addKeyValue("path", file)
                    .setCause(e)
                    .log("failed to delete the saved key index; delete it before the next start");
        }
    }

    @Override
    public MvccStore open(StateStore store, MvccOptions options) throws IOException {
        if (disk.exists(temporary)) {
            disk.delete(temporary);
        }
        if (!disk.exists(file)) {
            return stores.open(store, options);
        }
        unverified = false;
        try (DiskFile source = disk.openReadOnly(file)) {
            FileStart rest = new FileStart(source);
            byte[] id = Channels.newInputStream(rest).readNBytes(ID_BYTES);
            boolean large = isLarge(store);
            boolean ownProcess = new String(id, StandardCharsets.UTF_8).startsWith(process + " ");
            if ((large || ownProcess) && Arrays.equals(id, store.get(Bucket.LOCAL, ID_KEY))) {
                MvccStore opened = stores.open(store, options, rest);
                unverified = large;
                return opened;
            }
        } catch (IOException | RuntimeException e) {
            // Only the records show whether the store is damaged.
            LOG.atWarn().setCause(e).log("the saved key index cannot be used; reading all records");
        } finally {
            if (!unverified) {
                disk.delete(file);
            }
        }
        return stores.open(store, options);
    }

    @Override
    public MvccStore open(StateStore store, MvccOptions options, ReadableByteChannel index) throws IOException {
        return stores.open(store, options, index);
    }

    @Override
    public MvccStore open(StateStore store, MvccOptions options, BackendSnapshot records) throws IOException {
        return stores.open(store, options, records);
    }

    /** Appends to the new file, and syncs it in pieces. */
    private static final class Appender implements WritableByteChannel {
        private final DiskFile target;
        private final BooleanSupplier canceled;
        private long position;
        private long synced;

        Appender(DiskFile target, BooleanSupplier canceled) {
            this.target = target;
            this.canceled = canceled;
        }

        @Override
        public int write(ByteBuffer source) throws IOException {
            if (canceled.getAsBoolean()) {
                throw new IOException("the member is stopping");
            }
            int bytes = source.remaining();
            target.write(source, position);
            position += bytes;
            if (position - synced >= UNSYNCED_BYTES_MAX) {
                target.sync();
                synced = position;
            }
            return bytes;
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public void close() {
            // The code that created the file closes it.
        }
    }
}
