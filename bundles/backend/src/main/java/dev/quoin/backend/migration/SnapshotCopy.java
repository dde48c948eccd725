package dev.quoin.backend.migration;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.WriteBatch;
import java.util.ArrayList;
import java.util.List;

/**
 * Copies a snapshot into an empty engine as it is stored, checksums included. Every record's checksum
 * is verified on the way, so that damage is never copied.
 */
public final class SnapshotCopy {

    /** Bytes between two syncs. One large sync at the end would stall the WAL's syncs, and so every write. */
    static final long UNSYNCED_BYTES_MAX = 4L << 20;

    /** Pairs in one batch of the target. */
    private static final int CHUNK_PAIRS_MAX = 5_000;

    private static final byte[] FIRST = {};

    private final Progress progress;
    private long unsynced;

    /** Is called for each chunk; an exception ends the copy. */
    public interface Progress {

        /** Called before a chunk is written. */
        default void writing(long bytes) throws BackendException {}

        /** Called before a chunk is written with a sync. */
        default void syncing() {}

        /** Called after that sync. */
        default void synced() {}

        void copied(long keys, long bytes) throws BackendException;
    }

    public SnapshotCopy(Progress progress) {
        this.progress = progress;
    }

    /** Returns the digest of what was copied, which is then durable. */
    public Digest copy(BackendSnapshot from, Backend to) throws BackendException {
        Digest read = new Digest();
        for (Bucket bucket : Bucket.values()) {
            copy(from, to, new Chunk(bucket, to.batchBytesMin()), read);
        }
        to.sync();
        return read;
    }

    private void copy(BackendSnapshot from, Backend to, Chunk chunk, Digest read) throws BackendException {
        try (BackendSnapshot.Cursor pairs = from.scan(chunk.bucket, FIRST, null)) {
            while (pairs.next()) {
                byte[] key = pairs.key();
                byte[] value = pairs.value();
                read.add(chunk.bucket, key, value);
                chunk.add(key, value);
                if (chunk.full()) {
                    write(chunk, to);
                }
            }
            if (chunk.size() > 0) {
                write(chunk, to);
            }
        }
    }

    private void write(Chunk chunk, Backend to) throws BackendException {
        progress.writing(chunk.bytes);
        unsynced += chunk.bytes;
        if (unsynced >= UNSYNCED_BYTES_MAX) {
            progress.syncing();
            to.apply(chunk, Durability.SYNCED);
            progress.synced();
            unsynced = 0;
        } else {
            to.apply(chunk, Durability.BUFFERED);
        }
        progress.copied(chunk.size(), chunk.bytes);
        chunk.clear();
    }

    private static final class Chunk implements WriteBatch {
        private final Bucket bucket;
        private final int bytesMin;
        private final List<byte[]> keys = new ArrayList<>();
        private final List<byte[]> values = new ArrayList<>();
        private long bytes;

        Chunk(Bucket bucket, int bytesMin) {
            this.bucket = bucket;
            this.bytesMin = bytesMin;
        }

        void add(byte[] key, byte[] value) {
            keys.add(key);
            values.add(value);
            bytes += key.length + value.length;
        }

        void clear() {
            keys.clear();
            values.clear();
            bytes = 0;
        }

        boolean full() {
            return keys.size() >= CHUNK_PAIRS_MAX || bytes >= bytesMin;
        }

        @Override
        public int size() {
            return keys.size();
        }

        @Override
        public void replay(Visitor visitor) throws BackendException {
            for (int i = 0; i < keys.size(); i++) {
                visitor.append(bucket, keys.get(i), values.get(i));
            }
        }
    }
}
