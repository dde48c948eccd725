package dev.quoin.backend.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A reference model of an engine's expected contents, with one sorted map for each bucket. It is not thread-safe. */
public final class SortedMaps {

    private final Map<Bucket, NavigableMap<byte[], byte[]>> maps = new EnumMap<>(Bucket.class);

    /** Creates a model in which all buckets are empty. */
    public SortedMaps() {
        for (Bucket bucket : Bucket.values()) {
            maps.put(bucket, new TreeMap<>(Arrays::compareUnsigned));
        }
    }

    /** Returns a copy with its own maps, which share the key and value arrays with this model. */
    public SortedMaps copy() {
        SortedMaps copy = new SortedMaps();
        maps.forEach((bucket, pairs) -> copy.of(bucket).putAll(pairs));
        return copy;
    }

    /** Returns the mutable map of a bucket, ordered by unsigned key bytes. Changing it changes the model. */
    public NavigableMap<byte[], byte[]> of(Bucket bucket) {
        return Objects.requireNonNull(maps.get(bucket));
    }

    /**
     * Asserts that a snapshot has exactly the contents of this model.
     *
     * @param context text to include in the message of a failed assertion
     */
    public void assertSameAs(BackendSnapshot snapshot, String context) throws BackendException {
        for (Bucket bucket : Bucket.values()) {
            assertSameRange(snapshot, bucket, new byte[0], null, context);
            assertSameLengths(snapshot, bucket, context);
            assertThat(snapshot.count(bucket))
                    .as("count of %s, %s", bucket, context)
                    .isEqualTo(of(bucket).size());
        }
    }

    private void assertSameLengths(BackendSnapshot snapshot, Bucket bucket, String context) throws BackendException {
        try (BackendSnapshot.Lengths found = snapshot.lengths(bucket)) {
            for (Map.Entry<byte[], byte[]> pair : of(bucket).entrySet()) {
                assertThat(found.next())
                        .as("a length of %s, %s", bucket, context)
                        .isTrue();
                assertThat(found.key()).as("key of %s, %s", bucket, context).isEqualTo(pair.getKey());
                assertThat(found.valueBytes())
                        .as("length of %s, %s", bucket, context)
                        .isEqualTo(pair.getValue().length);
            }
            assertThat(found.next()).as("the end of %s, %s", bucket, context).isFalse();
        }
    }

    /**
     * Asserts that scanning a range of the snapshot returns the same entries as this model has.
     *
     * @param from the start of the range, inclusive
     * @param to the end of the range, exclusive, or null for no upper bound
     * @param context text to include in the message of a failed assertion
     */
    public void assertSameRange(
            BackendSnapshot snapshot, Bucket bucket, byte[] from, byte @Nullable [] to, String context)
            throws BackendException {
        NavigableMap<byte[], byte[]> wanted = of(bucket).tailMap(from, true);
        if (to != null) {
            wanted = Arrays.compareUnsigned(from, to) >= 0
                    ? new TreeMap<>(Arrays::compareUnsigned)
                    : wanted.headMap(to, false);
        }
        try (BackendSnapshot.Cursor found = snapshot.scan(bucket, from, to)) {
            for (Map.Entry<byte[], byte[]> pair : wanted.entrySet()) {
                assertThat(found.next()).as("a pair of %s, %s", bucket, context).isTrue();
                assertThat(found.key()).as("key of %s, %s", bucket, context).isEqualTo(pair.getKey());
                assertThat(found.value()).as("value of %s, %s", bucket, context).isEqualTo(pair.getValue());
            }
            assertThat(found.next()).as("the end of %s, %s", bucket, context).isFalse();
        }
    }

    /** Compares a random key and range of each of these buckets, and a random range of the revisions. */
    void assertSameInPlaces(Random random, BackendSnapshot now, Bucket[] among, String context)
            throws BackendException {
        for (Bucket bucket : among) {
            byte[] key = BackendContract.bytes(random, 1);
            assertThat(now.get(bucket, key)).as(context).isEqualTo(of(bucket).get(key));
            assertSameRange(now, bucket, BackendContract.bytes(random, 1), BackendContract.bytes(random, 1), context);
        }
        byte[] from = BackendContract.revision(random.nextInt(100), 0);
        assertSameRange(now, Bucket.KEY, from, BackendContract.revision(random.nextInt(5_000), 0), context);
    }
}
