package dev.quoin.backend.migration;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.CorruptRecordException;
import dev.quoin.backend.checksum.RecordChecksum;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The number of a state's records, and a hash of their contents and their order. */
public final class Digest {

    /** The records between two reports of progress. The first of them is also looked up by its key. */
    private static final int PIECE_RECORDS = 1_000;

    private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;
    private static final byte[] FIRST = {};

    private long records;
    private long hash;

    /** Receives the number of records that were read since the last call; an exception ends the reading. */
    public interface Listener {
        void read(long records) throws BackendException;
    }

    /** Reads a whole state, and verifies each record's checksum. */
    static Digest of(BackendSnapshot state, Listener listener) throws BackendException {
        Digest digest = new Digest();
        for (Bucket bucket : Bucket.values()) {
            digest.addAll(state, bucket, listener);
        }
        return digest;
    }

    private void addAll(BackendSnapshot state, Bucket bucket, Listener listener) throws BackendException {
        long count = state.count(bucket);
        long read = 0;
        try (BackendSnapshot.Cursor cursor = state.scan(bucket, FIRST, null)) {
            while (read <= count && cursor.next()) {
                byte[] key = cursor.key();
                byte[] value = cursor.value();
                add(bucket, key, value);
                if (read % PIECE_RECORDS == 0 && !Arrays.equals(state.get(bucket, key), value)) {
                    throw new CorruptRecordException(bucket, "get and scan disagree");
                }
                if (++read % PIECE_RECORDS == 0) {
                    listener.read(PIECE_RECORDS);
                }
            }
        }
        if (read != count) {
            throw new CorruptRecordException(bucket, "count and scan disagree");
        }
        listener.read(read % PIECE_RECORDS);
    }

    /** Verifies a record's checksum, which then stands for its bucket, its key and its value. */
    void add(Bucket bucket, byte[] key, byte[] stored) throws CorruptRecordException {
        RecordChecksum.check(bucket, key, stored);
        int checksum = ByteBuffer.wrap(stored).getInt(stored.length - RecordChecksum.BYTES);
        hash = Long.rotateLeft((hash + checksum) * MULTIPLIER, Integer.SIZE);
        records++;
    }

    /** Reads a copy past its engine's cache, and throws unless it has this digest. */
    public void verify(Backend copy, Listener listener) throws BackendException {
        Digest found;
        try (BackendSnapshot state = copy.snapshot()) {
            state.forgetCached();
            found = of(state, listener);
        } catch (CorruptRecordException e) {
            // Its advice to rebuild the store would be wrong for a copy.
            throw new CopyDiffersException(String.valueOf(e.getMessage()).split(";", 2)[0]);
        }
        if (found.records != records) {
            throw new CopyDiffersException("it has " + found.records + " records instead of " + records);
        } else if (found.hash != hash) {
            throw new CopyDiffersException("its records have other contents, or another order");
        }
    }
}
