package dev.quoin.backend.size;

import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.CorruptRecordException;
import dev.quoin.backend.checksum.RecordChecksum;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The record {@code inventory} in {@link Bucket#LOCAL}, written with every batch, which says what the store holds. Its format is in
 * {@code bundles/backend/FORMAT.md}.
 */
final class Inventory {

    static final byte[] KEY = "inventory".getBytes(StandardCharsets.UTF_8);

    private static final List<Bucket> BUCKETS =
            Arrays.stream(Bucket.values()).filter(Bucket::inImages).toList();
    private static final int BYTES = Long.BYTES + 1 + BUCKETS.size() * Long.BYTES;

    private final long[] records = new long[BUCKETS.size()];

    /** The number of batches that the store has taken. */
    long batches;

    /** Whether {@link SizeRecord#lastRevision} is stored. An engine may keep a count of records that it can no longer read. */
    boolean hasLastRevision;

    /** Returns a copy, to which the next batch adds its changes. */
    Inventory next() {
        Inventory next = new Inventory();
        System.arraycopy(records, 0, next.records, 0, records.length);
        next.batches = batches + 1;
        next.hasLastRevision = hasLastRevision;
        return next;
    }

    void add(Bucket bucket, long change) {
        records[BUCKETS.indexOf(bucket)] += change;
    }

    /** Describes how the records that a store was opened with differ from this inventory. */
    Optional<String> difference(Inventory found) {
        int at = Arrays.mismatch(found.records, records);
        if (at >= 0) {
            return Optional.of(difference(BUCKETS.get(at), found.records[at], records[at]));
        }
        return hasLastRevision && !found.hasLastRevision
                ? Optional.of("its newest revision is missing")
                : Optional.empty();
    }

    static String difference(Bucket bucket, long found, long expected) {
        return "the bucket " + bucket.etcdName() + " has " + found + " records instead of " + expected;
    }

    byte[] encode() {
        ByteBuffer value = ByteBuffer.allocate(BYTES).putLong(batches).put((byte) (hasLastRevision ? 1 : 0));
        Arrays.stream(records).forEach(value::putLong);
        return RecordChecksum.add(Bucket.LOCAL, KEY, value.array());
    }

    /** Returns null for a record that is missing or damaged. */
    static @Nullable Inventory decode(byte @Nullable [] stored) {
        if (stored == null || stored.length != BYTES + RecordChecksum.BYTES) {
            return null;
        }
        try {
            ByteBuffer value = ByteBuffer.wrap(RecordChecksum.strip(Bucket.LOCAL, KEY, stored));
            Inventory inventory = new Inventory();
            inventory.batches = value.getLong();
            inventory.hasLastRevision = value.get() != 0;
            BUCKETS.forEach(bucket -> inventory.add(bucket, value.getLong()));
            return inventory;
        } catch (CorruptRecordException e) {
            return null;
        }
    }
}
