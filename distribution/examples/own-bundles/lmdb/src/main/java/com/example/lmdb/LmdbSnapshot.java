package com.example.lmdb;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Txn;

/** A read transaction. Several threads may read a snapshot, but only one at a time may use a transaction of LMDB. */
final class LmdbSnapshot implements BackendSnapshot {

    private static final int PAGE_BYTES = 16 << 10;

    private final Txn<byte[]> txn;
    private final Map<Bucket, Dbi<byte[]>> buckets;
    private final Consumer<LmdbSnapshot> whenClosed;
    private boolean closed;

    LmdbSnapshot(Txn<byte[]> txn, Map<Bucket, Dbi<byte[]>> buckets, Consumer<LmdbSnapshot> whenClosed) {
        this.txn = txn;
        this.buckets = buckets;
        this.whenClosed = whenClosed;
    }

    private synchronized <T> T alone(Supplier<T> read) throws BackendException {
        if (closed) {
            throw new BackendException("the snapshot is closed");
        }
        try {
            return read.get();
        } catch (LmdbException e) {
            throw LmdbBackend.failure(e);
        }
    }

    @Override
    public byte[] get(Bucket bucket, byte[] key) throws BackendException {
        return alone(() -> buckets.get(bucket).get(txn, key));
    }

    @Override
    public long count(Bucket bucket) throws BackendException {
        return alone(() -> buckets.get(bucket).stat(txn).entries);
    }

    /** The cursor reads a page of records at a time, and holds no native memory in between. */
    @Override
    public Cursor scan(Bucket bucket, byte[] from, byte[] to) {
        return new Cursor() {
            private final Deque<Map.Entry<byte[], byte[]>> page = new ArrayDeque<>();
            private Map.Entry<byte[], byte[]> current;

            @Override
            public boolean next() throws BackendException {
                if (page.isEmpty()) {
                    read(bucket, current == null ? from : current.getKey(), current == null, page);
                }
                if (page.isEmpty() || (to != null && Arrays.compareUnsigned(page.peek().getKey(), to) >= 0)) {
                    return false;
                }
                current = page.poll();
                return true;
            }

            @Override
            public byte[] key() {
                return current.getKey();
            }

            @Override
            public byte[] value() {
                return current.getValue();
            }

            @Override
            public void close() {}
        };
    }

    private void read(Bucket bucket, byte[] from, boolean inclusive, Deque<Map.Entry<byte[], byte[]>> page)
            throws BackendException {
        alone(() -> {
            try (org.lmdbjava.Cursor<byte[]> cursor = buckets.get(bucket).openCursor(txn)) {
                boolean found = from.length == 0 ? cursor.first() : cursor.get(from, GetOp.MDB_SET_RANGE);
                if (found && !inclusive) {
                    found = cursor.next();
                }
                for (int bytes = 0; found; found = bytes < PAGE_BYTES && cursor.next()) {
                    page.add(Map.entry(cursor.key(), cursor.val()));
                    bytes += cursor.key().length + cursor.val().length;
                }
                return page;
            }
        });
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            txn.close();
            whenClosed.accept(this);
        }
    }
}
