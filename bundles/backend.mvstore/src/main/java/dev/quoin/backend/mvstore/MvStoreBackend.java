package dev.quoin.backend.mvstore;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.DirectoryLock;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.NoSpaceException;
import dev.quoin.api.backend.StoreInUseException;
import dev.quoin.api.backend.WriteBatch;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.os.FailureText;
import dev.quoin.os.SystemErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.jspecify.annotations.Nullable;

/** One store with one map for each bucket. */
final class MvStoreBackend implements Backend {

    private static final String FILE = "store.mv";

    /** Pages kept on the heap: so few that those of reads at random are gone before the garbage collector has to move them. */
    private static final int CACHE_MIB = (int) (MemoryShare.ENGINE_CACHE.bytes() >> 20);

    private static final int VALUE_BYTES_MAX = 64 << 20;

    /** Each commit costs two syncs. */
    private static final int BATCH_BYTES_MIN = 2 << 20;

    private final Path directory;
    private final DirectoryLock lock;
    private final ChunkFile file;
    private final MVStore store;
    private final Housekeeping housekeeping;
    private final Map<Bucket, MVMap<byte[], byte[]>> maps;
    private final Set<MvStoreSnapshot> snapshots = ConcurrentHashMap.newKeySet();
    private volatile CommittedState newest;
    private boolean failed;
    private volatile boolean closed;

    private MvStoreBackend(
            Path directory,
            DirectoryLock lock,
            ChunkFile file,
            MVStore store,
            Map<Bucket, MVMap<byte[], byte[]>> maps) {
        this.directory = directory;
        this.lock = lock;
        this.file = file;
        this.store = store;
        this.maps = maps;
        this.housekeeping = new Housekeeping(store, file);
        this.newest = new CommittedState(store, maps);
        housekeeping.look(true);
    }

    static MvStoreBackend open(Path directory, DiskCalls calls) throws BackendException {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new BackendException("cannot create " + directory + ": " + FailureText.of(e, directory), e);
        }
        DirectoryLock lock = lock(directory);
        ChunkFile file = null;
        boolean opened = false;
        try {
            file = ChunkFile.open(directory.resolve(FILE).toFile(), calls, Map.of("cacheSize", CACHE_MIB));
            MVStore store =
                    new MVStore.Builder().autoCommitDisabled().fileStore(file).open();
            store.setVersionsToKeep(0);
            store.setRetentionTime(0);
            Map<Bucket, MVMap<byte[], byte[]>> maps = maps(store);
            store.commit();
            store.sync();
            check(directory, file);
            file.opened();
            MvStoreBackend backend = new MvStoreBackend(directory, lock, file, store, maps);
            opened = true;
            return backend;
        } catch (RuntimeException | IOException e) {
            IOException ofDisk = file == null ? null : file.failure();
            throw failure("cannot open " + directory, ofDisk == null ? e : ofDisk);
        } finally {
            if (!opened) {
                abandon(lock, file);
            }
        }
    }

    private static Map<Bucket, MVMap<byte[], byte[]>> maps(MVStore store) {
        Map<Bucket, MVMap<byte[], byte[]>> maps = new EnumMap<>(Bucket.class);
        for (Bucket bucket : Bucket.values()) {
            maps.put(
                    bucket,
                    store.openMap(
                            bucket.etcdName(),
                            new MVMap.Builder<byte[], byte[]>()
                                    .keyType(CheckedBytes.INSTANCE)
                                    .valueType(CheckedBytes.INSTANCE)));
        }
        return maps;
    }

    @Override
    public synchronized void apply(WriteBatch batch, Durability durability) throws BackendException {
        checkUsable();
        boolean applied = false;
        try {
            batch.replay(new Writes());
            store.commit();
            // Whatever the durability: the next commit may reuse the space that this one frees.
            store.sync();
            check(directory, file);
            committed();
            if (housekeeping.step(oldestPinned())) {
                check(directory, file);
                committed();
            }
            check(directory, file);
            applied = true;
        } catch (RuntimeException e) {
            throw failure("cannot write to " + directory, e);
        } finally {
            failed = !applied;
        }
    }

    private void committed() {
        CommittedState before = newest;
        newest = new CommittedState(store, maps);
        before.release();
    }

    private long oldestPinned() {
        return snapshots.stream().mapToLong(MvStoreSnapshot::version).min().orElse(Long.MAX_VALUE);
    }

    @Override
    public void sync() throws BackendException {
        checkUsable();
        store.sync();
        try {
            check(directory, file);
        } catch (BackendException e) {
            failed = true;
            throw e;
        }
    }

    private void checkUsable() throws BackendException {
        if (failed || closed) {
            throw new BackendException(directory + (closed ? " is closed" : " has failed"));
        }
    }

    private static void check(Path directory, ChunkFile file) throws BackendException {
        IOException cause = file.failure();
        if (cause != null) {
            throw failure("cannot write to " + directory, cause);
        }
    }

    @Override
    public BackendSnapshot snapshot() throws BackendException {
        while (!closed) {
            CommittedState state = newest;
            if (state.acquire()) {
                MvStoreSnapshot snapshot = new MvStoreSnapshot(
                        state,
                        // Sets a new cache up.
                        () -> file.setCacheSize(CACHE_MIB),
                        snapshots::remove);
                snapshots.add(snapshot);
                return snapshot;
            }
            // A batch was committed between the two steps: look again.
        }
        throw new BackendException(directory + " is closed");
    }

    /** A page holds a pair at least, a chunk a batch; a chunk's length is an int. */
    @Override
    public int valueBytesMax() {
        return VALUE_BYTES_MAX;
    }

    @Override
    public int batchBytesMin() {
        return BATCH_BYTES_MIN;
    }

    @Override
    public long sizeOnDisk() {
        return closed ? 0 : file.size();
    }

    @Override
    public long sizeInUse() {
        return closed ? 0 : housekeeping.bytesInUse();
    }

    @Override
    public synchronized void reclaim() {
        if (closed || failed) {
            return;
        }
        boolean usable = false;
        try {
            // The next batch or sync reports a failure of the file.
            if (housekeeping.stepWithoutBatch(oldestPinned()) && file.failure() == null) {
                committed();
            }
            usable = true;
        } finally {
            failed = !usable;
        }
    }

    @Override
    public synchronized void close() throws BackendException {
        if (closed) {
            return;
        }
        for (MvStoreSnapshot open : snapshots) {
            open.close();
        }
        closed = true;
        newest.release();
        try {
            if (failed) {
                store.closeImmediately();
            } else {
                store.close();
            }
        } catch (RuntimeException e) {
            throw failure("cannot close " + directory, e);
        } finally {
            abandon(lock, file);
        }
        if (!failed) {
            check(directory, file);
        }
    }

    private static DirectoryLock lock(Path directory) throws BackendException {
        DirectoryLock lock;
        try {
            lock = DirectoryLock.tryLock(directory.resolve("lock"));
        } catch (IOException e) {
            throw new BackendException("cannot lock " + directory + ": " + FailureText.of(e, directory), e);
        }
        if (lock == null) {
            throw new StoreInUseException(directory);
        }
        return lock;
    }

    private static void abandon(DirectoryLock lock, @Nullable ChunkFile file) {
        if (file != null) {
            file.close();
        }
        lock.close();
    }

    private static BackendException failure(String what, Exception e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (SystemErrors.isDiskFull(cause)) {
                return new NoSpaceException(what + ": no space left on the disk", e);
            }
        }
        return new BackendException(what + ": " + e.getMessage(), e);
    }

    /** A batch's operations, before the commit. */
    private final class Writes implements WriteBatch.Visitor {

        @Override
        public void put(Bucket bucket, byte[] key, byte[] value) {
            map(bucket).put(key.clone(), value.clone());
        }

        @Override
        public void append(Bucket bucket, byte[] key, byte[] value) {
            put(bucket, key, value);
        }

        @Override
        public void delete(Bucket bucket, byte[] key) {
            map(bucket).remove(key);
        }

        private MVMap<byte[], byte[]> map(Bucket bucket) {
            return Objects.requireNonNull(maps.get(bucket));
        }
    }
}
