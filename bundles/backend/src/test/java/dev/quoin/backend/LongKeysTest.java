package dev.quoin.backend;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.fixture.Pairs;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Names of any length on an engine that refuses long keys, against sorted maps. */
@Timeout(60)
class LongKeysTest extends ThreeEngines {
    private static final List<Bucket> BUCKETS = List.of(Bucket.AUTH_ROLES, Bucket.AUTH_USERS);
    private static final int[] LENGTHS = {1, 48, 49, 64, 65, 600};

    private final Pairs oracle = new Pairs();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void areKeptAcrossRestartsSwitchesAndDefragmentations(long seed) throws Exception {
        Random random = new Random(seed);
        xodus.keyBytesMax = 64;
        xodus.valueBytesMax = 100;
        ActiveStore active = active(new LocalDisk(), "");
        StateStore store = active.open(root);
        for (int step = 0; step < 100; step++) {
            write(store, random);
            int event = random.nextInt(15);
            if (event == 0) {
                store.close();
                store = active.open(root);
            } else if (event == 1) {
                store.defragment(Long.MAX_VALUE, pairs -> {});
            } else if (event == 2) {
                active.switchTo(store.engine().equals("xodus") ? "other" : "xodus", null, progress -> {})
                        .await();
            }
            assertSame(store, key(random));
        }
        store.close();
    }

    @Test
    void areKeptWhenAnUpdateChangesTheLimits() throws Exception {
        Random random = new Random(4);
        ActiveStore active = active(new LocalDisk(), "");
        for (int limit : new int[] {Integer.MAX_VALUE, 64, Integer.MAX_VALUE, 128}) {
            xodus.keyBytesMax = limit;
            xodus.valueBytesMax = limit == 64 ? 100 : Integer.MAX_VALUE;
            offer.add(xodus);
            // The engine still takes the long keys that it has.
            xodus.keyBytesMax = Integer.MAX_VALUE;
            try (StateStore store = active.open(root)) {
                for (int step = 0; step < 8; step++) {
                    assertSame(store, key(random));
                    write(store, random);
                }
            }
        }
    }

    private static byte[] key(Random random) {
        byte[] key = new byte[LENGTHS[random.nextInt(LENGTHS.length)]];
        Arrays.fill(key, (byte) (1 + random.nextInt(2)));
        key[key.length - 1] = (byte) (1 + random.nextInt(2));
        return key;
    }

    private void write(StateStore store, Random random) throws BackendException {
        StoreTxn txn = store.begin();
        for (int i = 0; i < 4; i++) {
            Bucket bucket = BUCKETS.get(random.nextInt(BUCKETS.size()));
            byte[] key = key(random);
            if (random.nextInt(3) == 0) {
                txn.delete(bucket, key);
                oracle.of(bucket).remove(key);
            } else {
                byte[] value = new byte[random.nextInt(200)];
                random.nextBytes(value);
                txn.put(bucket, key, value);
                oracle.of(bucket).put(key, value);
            }
        }
        txn.end();
        store.commit(Durability.BUFFERED);
    }

    private void assertSame(StateStore store, byte[] from) throws BackendException {
        try (BackendSnapshot pinned = store.pin()) {
            assertThat(pinned.count(Bucket.LOCAL)).isZero();
            for (Bucket bucket : BUCKETS) {
                assertThat(pinned.count(bucket)).isEqualTo(oracle.count(bucket));
                assertThat(store.get(bucket, from)).isEqualTo(oracle.of(bucket).get(from));
                try (BackendSnapshot.Cursor cursor = pinned.scan(bucket, from, null)) {
                    for (Map.Entry<byte[], byte[]> record :
                            oracle.of(bucket).tailMap(from).entrySet()) {
                        assertThat(cursor.next()).isTrue();
                        assertThat(cursor.key()).isEqualTo(record.getKey());
                        assertThat(cursor.value()).isEqualTo(record.getValue());
                    }
                    assertThat(cursor.next()).isFalse();
                }
            }
        }
    }
}
