package dev.quoin.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.CorruptRecordException;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.fixture.Pairs;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Values above an engine's limit, against a sorted map. */
class LargeValuesTest extends ThreeEngines {
    private static final int LIMIT = 100;
    private static final List<Bucket> BUCKETS = List.of(Bucket.KEY, Bucket.META, Bucket.LOCAL);

    private final Pairs oracle = new Pairs();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void surviveOverwritesRestartsAndMigrationsAndLeaveNoPiecesBehind(long seed) throws Exception {
        xodus.valueBytesMax = LIMIT;
        other.valueBytesMax = 3 * LIMIT;
        Random random = new Random(seed);
        ActiveStore active = active(new LocalDisk(), "");
        for (String engine : List.of("other", "xodus", "other", "xodus")) {
            try (StateStore store = active.open(root)) {
                assertHolds(store);
                write(store, random);
                assertHolds(store);
                new BackendOperations(offer, active, () -> "")
                        .switchTo(engine, progress -> {})
                        .await();
                write(store, random);
                assertHolds(store);
            }
        }
        Pairs stored = xodus.stored(root.resolve("backend/xodus-5"));
        for (Bucket bucket : BUCKETS) {
            assertThat(stored.of(bucket).values()).allMatch(value -> value.length <= LIMIT);
        }
        try (StateStore store = active.open(root)) {
            StoreTxn txn = store.begin();
            BUCKETS.forEach(bucket -> oracle.of(bucket).keySet().forEach(key -> txn.delete(bucket, key)));
            txn.end();
        }
        assertThat(xodus.stored(root.resolve("backend/xodus-5")).count(Bucket.LOCAL))
                .as("only the sizes and the inventory")
                .isEqualTo(2);
    }

    @Test
    void aChangedBitInAnyOfTheirRecordsIsDetected() throws Exception {
        xodus.valueBytesMax = LIMIT;
        try (StateStore store = active(new LocalDisk(), "").open(root)) {
            Transactions.put(store, "x".repeat(5 * LIMIT));
            store.commit(Durability.SYNCED);
            Path directory = root.resolve("backend/xodus-1");
            var pieces = xodus.stored(directory).of(Bucket.LOCAL).tailMap(new byte[] {(byte) 0xff});
            assertThat(pieces).hasSize(7);
            assertThat(store.readFailed()).isFalse();
            for (byte[] key : pieces.keySet()) {
                xodus.damage(directory, Bucket.LOCAL, key);
                assertThatThrownBy(() -> Transactions.get(store)).isInstanceOf(CorruptRecordException.class);
                xodus.damage(directory, Bucket.LOCAL, key);
            }
            assertThat(store.readFailed()).isTrue();
            try (BackendSnapshot pinned = store.pin()) {
                assertThat(pinned.files())
                        .as("older members cannot read such files")
                        .isNull();
            }
        }
    }

    @Test
    void aMissingRecordOrOneOfAnotherLengthIsDetected() throws Exception {
        xodus.valueBytesMax = LIMIT;
        try (StateStore store = active(new LocalDisk(), "").open(root)) {
            Transactions.put(store, "x".repeat(5 * LIMIT));
            store.commit(Durability.SYNCED);
            var pieces = xodus.stored(root.resolve("backend/xodus-1"))
                    .of(Bucket.LOCAL)
                    .tailMap(new byte[] {(byte) 0xff});
            assertThat(pieces).hasSize(7);
            for (byte[] key : List.copyOf(pieces.keySet())) {
                byte[] intact = pieces.remove(key);
                assertThatThrownBy(() -> Transactions.get(store)).isInstanceOf(CorruptRecordException.class);
                pieces.put(key, new byte[intact.length + 1]);
                assertThatThrownBy(() -> Transactions.get(store)).isInstanceOf(CorruptRecordException.class);
                pieces.put(key, intact);
            }
            assertThat(Transactions.get(store)).isEqualTo("x".repeat(5 * LIMIT));
        }
    }

    private void write(StateStore store, Random random) throws BackendException {
        for (int i = 0; i < 100; i++) {
            Bucket bucket = BUCKETS.get(random.nextInt(BUCKETS.size()));
            byte[] key = new byte[1 + random.nextInt(6)];
            key[0] = (byte) random.nextInt(3);
            byte[] value = new byte[random.nextBoolean() ? LIMIT - 6 + random.nextInt(8) : random.nextInt(8 * LIMIT)];
            random.nextBytes(value);
            StoreTxn txn = store.begin();
            if (random.nextInt(4) == 0) {
                txn.delete(bucket, key);
                oracle.of(bucket).remove(key);
            } else {
                txn.put(bucket, key, value);
                oracle.of(bucket).put(key, value);
            }
            txn.end();
        }
    }

    private void assertHolds(StateStore store) throws BackendException {
        try (BackendSnapshot pinned = store.pin()) {
            for (Bucket bucket : BUCKETS) {
                try (BackendSnapshot.Cursor pairs = pinned.scan(bucket, new byte[0], null);
                        BackendSnapshot.Lengths lengths = pinned.lengths(bucket)) {
                    for (Map.Entry<byte[], byte[]> pair : oracle.of(bucket).entrySet()) {
                        assertThat(pairs.next() && lengths.next()).isTrue();
                        assertThat(pairs.key()).isEqualTo(pair.getKey());
                        assertThat(pairs.value()).isEqualTo(pair.getValue());
                        assertThat(lengths.valueBytes()).isEqualTo(pair.getValue().length);
                        assertThat(store.get(bucket, pair.getKey())).isEqualTo(pair.getValue());
                    }
                    assertThat(pairs.next() || lengths.next()).isFalse();
                }
            }
        }
    }
}
