package dev.quoin.backend.rocksdb;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/**
 * Reads a range in pages, each with an iterator of its own. An open iterator would keep memtables in memory and replaced files
 * open for as long as its reader takes.
 */
final class PagedCursor implements BackendSnapshot.Cursor {

    /** Many scans want only a few records, so each page is twice as large as the one before. */
    private static final int PAGE_BYTES_MIN = 1 << 10;

    private static final int PAGE_BYTES_MAX = 256 << 10;

    /** The headers of a record's two arrays, and the references to them. */
    private static final int RECORD_HEAP_BYTES = 48;

    private final Database database;
    private final Snapshot snapshot;
    private final CloseGuard guard;
    private final Bucket bucket;
    private final byte @Nullable [] end;

    /** Keys and values in turn. */
    private final Queue<byte[]> page = new ArrayDeque<>();

    /** The stored key at which the next page starts, or null after the last page. */
    private byte @Nullable [] next;

    private int pageBytes = PAGE_BYTES_MIN;
    private byte[] key = {};
    private byte[] value = {};

    PagedCursor(
            Database database, Snapshot snapshot, CloseGuard guard, Bucket bucket, byte[] from, byte @Nullable [] to) {
        this.database = database;
        this.snapshot = snapshot;
        this.guard = guard;
        this.bucket = bucket;
        this.end = to == null ? Database.end(bucket) : Database.storedKey(bucket, to.clone());
        this.next =
                to != null && Arrays.compareUnsigned(from, to) >= 0 ? null : Database.storedKey(bucket, from.clone());
    }

    @Override
    public boolean next() throws BackendException {
        byte[] from = next;
        if (page.isEmpty() && from != null) {
            guard.run("cannot read", () -> readPage(from));
            pageBytes = Math.min(PAGE_BYTES_MAX, 2 * pageBytes);
        }
        if (page.isEmpty()) {
            return false;
        }
        key = page.remove();
        value = page.remove();
        return true;
    }

    private void readPage(byte[] from) throws RocksDBException {
        try (Slice bound = end == null ? null : new Slice(end);
                ReadOptions options = new ReadOptions().setSnapshot(snapshot);
                RocksIterator records = database.rocks.newIterator(
                        database.family(bucket), bound == null ? options : options.setIterateUpperBound(bound))) {
            long bytes = 0;
            for (records.seek(from); records.isValid(); records.next()) {
                byte[] storedKey = records.key();
                byte[] storedValue = records.value();
                page.add(Database.key(bucket, storedKey));
                page.add(storedValue);
                bytes += (long) RECORD_HEAP_BYTES + storedKey.length + storedValue.length;
                if (bytes >= pageBytes) {
                    next = Arrays.copyOf(storedKey, storedKey.length + 1);
                    return;
                }
            }
            // An iterator that has failed looks like one at its end.
            records.status();
            next = null;
        } catch (RocksDBException e) {
            page.clear();
            throw e;
        }
    }

    @Override
    public byte[] key() {
        return key;
    }

    @Override
    public byte[] value() {
        return value;
    }

    @Override
    public void close() {
        // A cursor holds only heap.
    }
}
