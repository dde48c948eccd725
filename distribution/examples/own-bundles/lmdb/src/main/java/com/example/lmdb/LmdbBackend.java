package com.example.lmdb;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.DirectoryLock;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.NoSpaceException;
import dev.quoin.api.backend.WriteBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.lmdbjava.ByteArrayProxy;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.LmdbException;
import org.lmdbjava.LmdbNativeException;
import org.lmdbjava.Txn;

/** A store in LMDB, with one database for each bucket. A batch is a write transaction, and a snapshot is a read transaction. */
final class LmdbBackend implements Backend {

    /** The largest size of the file. It takes only address space. */
    private static final long MAP_BYTES = 256L << 30;

    private static final int SNAPSHOTS_MAX = 4096;
    private static final int ENOSPC = 28;

    private final Path file;
    private final DirectoryLock lock;
    private final Env<byte[]> env;
    private final Map<Bucket, Dbi<byte[]>> buckets = new EnumMap<>(Bucket.class);
    private final Set<LmdbSnapshot> snapshots = ConcurrentHashMap.newKeySet();

    LmdbBackend(Path directory, DirectoryLock lock) throws BackendException {
        this.file = directory.resolve("data.mdb");
        this.lock = lock;
        try {
            // MDB_NOTLS lets any thread read a snapshot.
            env = Env.create(ByteArrayProxy.PROXY_BA)
                    .setMapSize(MAP_BYTES)
                    .setMaxDbs(Bucket.values().length)
                    .setMaxReaders(SNAPSHOTS_MAX)
                    .open(directory.toFile(), EnvFlags.MDB_NOTLS);
        } catch (LmdbException e) {
            throw failure(e);
        }
        try {
            for (Bucket bucket : Bucket.values()) {
                buckets.put(bucket, env.openDbi(bucket.etcdName(), DbiFlags.MDB_CREATE));
            }
        } catch (LmdbException e) {
            env.close();
            throw failure(e);
        }
    }

    /** A positive code is an error of the operating system. The IOException keeps the member from taking it for damage. */
    static BackendException failure(LmdbException e) {
        int code = e instanceof LmdbNativeException known ? known.getResultCode() : 0;
        String message = "LMDB: " + e.getMessage();
        return code == ENOSPC
                ? new NoSpaceException(message, e)
                : new BackendException(message, code > 0 ? new IOException(e.getMessage(), e) : e);
    }

    /** Every commit syncs, because an unsynced commit of LMDB can damage the store in a power failure. */
    @Override
    public void apply(WriteBatch batch, Durability durability) throws BackendException {
        try (Txn<byte[]> txn = env.txnWrite()) {
            batch.replay(new WriteBatch.Visitor() {
                @Override
                public void put(Bucket bucket, byte[] key, byte[] value) {
                    buckets.get(bucket).put(txn, key, value);
                }

                @Override
                public void append(Bucket bucket, byte[] key, byte[] value) {
                    put(bucket, key, value);
                }

                @Override
                public void delete(Bucket bucket, byte[] key) {
                    buckets.get(bucket).delete(txn, key);
                }
            });
            txn.commit();
        } catch (LmdbException e) {
            throw failure(e);
        }
    }

    @Override
    public void sync() {}

    @Override
    public synchronized BackendSnapshot snapshot() throws BackendException {
        try {
            LmdbSnapshot snapshot = new LmdbSnapshot(env.txnRead(), buckets, snapshots::remove);
            snapshots.add(snapshot);
            return snapshot;
        } catch (LmdbException e) {
            throw failure(e);
        }
    }

    /** A copy of the store then needs fewer syncs. */
    @Override
    public int batchBytesMin() {
        return 1 << 20;
    }

    @Override
    public long sizeOnDisk() {
        return file.toFile().length();
    }

    @Override
    public long sizeInUse() {
        return sizeOnDisk();
    }

    /** LMDB reuses free pages by itself. */
    @Override
    public void reclaim() {}

    /** Closes the snapshots first: a read of the unmapped file would crash the process. */
    @Override
    public synchronized void close() {
        snapshots.forEach(LmdbSnapshot::close);
        env.close();
        lock.close();
    }
}
