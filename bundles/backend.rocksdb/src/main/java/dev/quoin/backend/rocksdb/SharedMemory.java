package dev.quoin.backend.rocksdb;

import dev.quoin.api.jvm.MemberJvm;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Cache;
import org.rocksdb.Env;
import org.rocksdb.LRUCache;
import org.rocksdb.Priority;
import org.rocksdb.WriteBufferManager;

/**
 * The native memory of all open stores, so that the second store of a defragmentation needs no more. It is thread-safe.
 *
 * <p>It is one block cache, which also holds the indexes and is charged for the memtables. It takes an eighth of the
 * heap's size outside the heap, from 16 to 128 MiB. Heavy writes add up to three batches of 8 MiB.
 */
final class SharedMemory {

    /** {@code lib/size-memory.sh} leaves this much beside the heap. */
    static final long BYTES = Math.max(16L << 20, Math.min(128L << 20, MemberJvm.heapBytes() / 8));

    /** A store fills one memtable while the previous one is written to a file. Larger ones would take more disk space. */
    static final long MEMTABLE_BYTES = Math.min(6L << 20, BYTES / 8);

    /** The rest is for the buffers of flushes and compactions, and for the descriptions of the files. */
    static final long CACHE_BYTES = BYTES * 3 / 4;

    private static final int CACHE_SHARD_BITS = 2;
    private static final double INDEX_SHARE = 0.5;

    private static @Nullable SharedMemory current;
    private static int users;

    /** Its limit is not strict, because a read would then fail while other reads hold all of it. */
    final Cache cache = new LRUCache(CACHE_BYTES, CACHE_SHARD_BITS, false, INDEX_SHARE);

    /** Charges the memtables to the cache. */
    final WriteBufferManager memtables = new WriteBufferManager(BYTES / 2, cache);

    private SharedMemory() {}

    /** The caller calls {@link #release} once. */
    static synchronized SharedMemory acquire() {
        if (current == null) {
            current = new SharedMemory();
        }
        users++;
        return current;
    }

    /** The last user frees the memory and ends RocksDB's threads, which the next open starts again. */
    static synchronized void release() {
        if (--users == 0 && current != null) {
            current.memtables.close();
            current.cache.close();
            current = null;
            Env.getDefault().setBackgroundThreads(0, Priority.LOW).setBackgroundThreads(0, Priority.HIGH);
        }
    }
}
