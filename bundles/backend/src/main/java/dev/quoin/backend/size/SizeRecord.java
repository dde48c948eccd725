package dev.quoin.backend.size;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.CorruptRecordException;
import dev.quoin.backend.checksum.RecordChecksum;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The record {@code sizes} in {@link Bucket#LOCAL}, written with every batch, which saves a start from walking
 * {@link Bucket#KEY}. Its format is in {@code bundles/backend/FORMAT.md}.
 *
 * <p>An older store may have been written without updating it. Revisions are only appended and deleted, so the record still holds if
 * no revision follows {@code lastRevision} and their number is unchanged.
 */
final class SizeRecord {

    static final byte[] KEY = "sizes".getBytes(StandardCharsets.UTF_8);

    private static final int FIXED_BYTES = 3 * Long.BYTES;

    /** As {@link Sizes#total}. */
    final long total;

    /** Bytes in use in {@link Bucket#KEY}. */
    final long revisionBytes;

    /** Records in {@link Bucket#KEY}. */
    final long revisions;

    /** No key of {@link Bucket#KEY} is greater. */
    final byte[] lastRevision;

    SizeRecord(long total, long revisionBytes, long revisions, byte[] lastRevision) {
        this.total = total;
        this.revisionBytes = revisionBytes;
        this.revisions = revisions;
        this.lastRevision = lastRevision;
    }

    /** Returns the stored record, or null if it is missing or damaged. */
    static @Nullable SizeRecord read(BackendSnapshot state) throws BackendException {
        return decode(state.get(Bucket.LOCAL, KEY));
    }

    /** Returns whether revisions are gone. A later revision shows that an early build has written, which may have compacted. */
    boolean exceeds(SizeRecord found) {
        return found.revisions < revisions && Arrays.compareUnsigned(found.lastRevision, lastRevision) <= 0;
    }

    /** Walks a bucket; the total size of the result is 0. */
    static SizeRecord count(BackendSnapshot state, Bucket bucket) throws BackendException {
        long bytes = 0;
        long records = 0;
        byte[] last = {};
        try (BackendSnapshot.Lengths lengths = state.lengths(bucket)) {
            while (lengths.next()) {
                last = lengths.key();
                bytes += bytes(last, lengths.valueBytes());
                records++;
            }
        }
        return new SizeRecord(0, bytes, records, last);
    }

    /** The size of one record, given the length of its value with the checksum. */
    static long bytes(byte[] key, int storedBytes) {
        return (long) key.length + storedBytes - RecordChecksum.BYTES;
    }

    boolean describes(BackendSnapshot state) throws BackendException {
        byte[] next = Arrays.copyOf(lastRevision, lastRevision.length + 1);
        try (BackendSnapshot.Cursor later = state.scan(Bucket.KEY, next, null)) {
            return !later.next() && state.count(Bucket.KEY) == revisions;
        }
    }

    byte[] encode() {
        ByteBuffer value = ByteBuffer.allocate(FIXED_BYTES + lastRevision.length)
                .putLong(total)
                .putLong(revisionBytes)
                .putLong(revisions)
                .put(lastRevision);
        return RecordChecksum.add(Bucket.LOCAL, KEY, value.array());
    }

    private static @Nullable SizeRecord decode(byte @Nullable [] stored) {
        if (stored == null || stored.length < FIXED_BYTES + RecordChecksum.BYTES) {
            return null;
        }
        try {
            byte[] value = RecordChecksum.strip(Bucket.LOCAL, KEY, stored);
            ByteBuffer numbers = ByteBuffer.wrap(value);
            return new SizeRecord(
                    numbers.getLong(),
                    numbers.getLong(),
                    numbers.getLong(),
                    Arrays.copyOfRange(value, FIXED_BYTES, value.length));
        } catch (CorruptRecordException e) {
            // It is derived from the other records, and the next batch replaces it.
            return null;
        }
    }
}
