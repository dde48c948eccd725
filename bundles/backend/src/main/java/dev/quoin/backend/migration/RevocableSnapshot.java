package dev.quoin.backend.migration;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.backend.directory.SharedSnapshot;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that another thread may close between two reads. A copier that hangs in the new engine would otherwise keep the store from
 * ever reusing its space.
 */
final class RevocableSnapshot implements BackendSnapshot {

    private final SharedSnapshot pinned;
    private final Set<Cursor> cursors = new HashSet<>();
    private boolean closed;

    /** Takes over the caller's reference. */
    RevocableSnapshot(SharedSnapshot pinned) {
        this.pinned = pinned;
    }

    private void checkOpen() throws BackendException {
        if (closed) {
            throw new BackendException("the snapshot is closed");
        }
    }

    @Override
    public synchronized byte @Nullable [] get(Bucket bucket, byte[] key) throws BackendException {
        checkOpen();
        return pinned.stored().get(bucket, key);
    }

    @Override
    public synchronized long count(Bucket bucket) throws BackendException {
        checkOpen();
        return pinned.stored().count(bucket);
    }

    @Override
    public synchronized Cursor scan(Bucket bucket, byte[] from, byte @Nullable [] to) throws BackendException {
        checkOpen();
        Cursor cursor = new Walk(pinned.stored().scan(bucket, from, to));
        cursors.add(cursor);
        return cursor;
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            List.copyOf(cursors).forEach(Cursor::close);
            pinned.release();
        }
    }

    private final class Walk implements Cursor {
        private final Cursor stored;
        private byte[] key = {};
        private byte[] value = {};

        Walk(Cursor stored) {
            this.stored = stored;
        }

        @Override
        public boolean next() throws BackendException {
            synchronized (RevocableSnapshot.this) {
                checkOpen();
                if (!stored.next()) {
                    return false;
                }
                key = stored.key();
                value = stored.value();
                return true;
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
            synchronized (RevocableSnapshot.this) {
                if (cursors.remove(this)) {
                    stored.close();
                }
            }
        }
    }
}
