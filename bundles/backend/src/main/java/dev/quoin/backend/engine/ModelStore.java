package dev.quoin.backend.engine;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What an engine must hold after the batches of an {@link Examination}. */
final class ModelStore {

    private static final byte[] FIRST = {};

    /** Of more keys, a sample is looked up, and only the scans read all. A member does not serve while it examines an update. */
    private static final int LOOKUPS_MAX = 1_000;

    private final Map<Bucket, NavigableMap<byte[], byte[]>> buckets = new EnumMap<>(Bucket.class);
    private final Map<Bucket, List<byte[]>> deleted = new EnumMap<>(Bucket.class);

    NavigableMap<byte[], byte[]> records(Bucket bucket) {
        return buckets.computeIfAbsent(bucket, unused -> new TreeMap<>(Arrays::compareUnsigned));
    }

    void delete(Bucket bucket, byte[] key) {
        records(bucket).remove(key);
        deleted.computeIfAbsent(bucket, unused -> new ArrayList<>()).add(key);
    }

    ModelStore copy() {
        ModelStore copy = new ModelStore();
        buckets.forEach((bucket, records) -> copy.records(bucket).putAll(records));
        return copy;
    }

    /** Reads the state in every way that the contract has, and throws at the first wrong answer. */
    void compare(BackendSnapshot state) throws BackendException {
        for (Bucket bucket : Bucket.values()) {
            List<byte[]> keys = List.copyOf(records(bucket).keySet());
            compareValues(state, bucket, keys);
            compareValues(state, bucket, deleted.getOrDefault(bucket, List.of()));
            compareRange(state, bucket, FIRST, null);
            if (keys.size() > 2) {
                byte[] from = keys.get(keys.size() / 3);
                byte[] to = keys.get(2 * keys.size() / 3);
                compareRange(state, bucket, from, to);
                compareRange(state, bucket, Arrays.copyOf(from, from.length + 1), null);
            }
            compareLengths(state, bucket);
            require(state.count(bucket) == keys.size(), bucket, "count returns a wrong number");
        }
    }

    private void compareValues(BackendSnapshot state, Bucket bucket, List<byte[]> keys) throws BackendException {
        for (int i = 0; i < keys.size(); i += 1 + keys.size() / LOOKUPS_MAX) {
            compareValue(state, bucket, keys.get(i));
        }
    }

    private void compareValue(BackendSnapshot state, Bucket bucket, byte[] key) throws BackendException {
        byte[] expected = records(bucket).get(key);
        byte[] found = state.get(bucket, key);
        require(found != null || expected == null, bucket, "get misses a record");
        require(found == null || expected != null, bucket, "get returns a deleted record");
        require(Arrays.equals(found, expected), bucket, "get returns a wrong value");
        require(
                state.valueBytes(bucket, key) == (expected == null ? -1 : expected.length),
                bucket,
                "valueBytes returns a wrong length");
    }

    private void compareRange(BackendSnapshot state, Bucket bucket, byte[] from, byte @Nullable [] to)
            throws BackendException {
        Map<byte[], byte[]> range =
                to == null ? records(bucket).tailMap(from) : records(bucket).subMap(from, to);
        List<byte[]> kept = new ArrayList<>();
        try (BackendSnapshot.Cursor cursor = state.scan(bucket, from, to)) {
            for (Map.Entry<byte[], byte[]> expected : range.entrySet()) {
                require(cursor.next(), bucket, "scan ends early");
                require(
                        Arrays.equals(cursor.key(), expected.getKey()),
                        bucket,
                        "scan returns a wrong key, or a wrong order");
                require(Arrays.equals(cursor.value(), expected.getValue()), bucket, "scan returns a wrong value");
                kept.add(cursor.key());
                kept.add(cursor.value());
            }
            require(!cursor.next(), bucket, "scan returns too many records");
        }
        // A copy of the store keeps the arrays, so a member could never leave an engine that reuses them.
        Object[] arrays = range.entrySet().stream()
                .flatMap(record -> Stream.of(record.getKey(), record.getValue()))
                .toArray();
        require(Arrays.deepEquals(kept.toArray(), arrays), bucket, "scan changes an array that it has returned");
    }

    private void compareLengths(BackendSnapshot state, Bucket bucket) throws BackendException {
        try (BackendSnapshot.Lengths cursor = state.lengths(bucket)) {
            for (Map.Entry<byte[], byte[]> expected : records(bucket).entrySet()) {
                require(
                        cursor.next()
                                && Arrays.equals(cursor.key(), expected.getKey())
                                && cursor.valueBytes() == expected.getValue().length,
                        bucket,
                        "lengths returns a wrong record");
            }
            require(!cursor.next(), bucket, "lengths returns too many records");
        }
    }

    private static void require(boolean right, Bucket bucket, String wrong) throws BackendException {
        if (!right) {
            throw new BackendException(wrong + " in the bucket " + bucket.etcdName());
        }
    }
}
