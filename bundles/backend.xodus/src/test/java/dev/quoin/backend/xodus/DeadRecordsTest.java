package dev.quoin.backend.xodus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.backend.contract.ContractBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cleaner keeps every live record, whatever the dead ones around it hold. */
@Timeout(120)
class DeadRecordsTest {

    private static final int FILE_KIB = 16;
    private static final int FILE_BYTES = FILE_KIB << 10;
    private static final List<Bucket> BUCKETS = List.of(Bucket.KEY, Bucket.LEASE, Bucket.META);

    @TempDir
    Path root;

    private final Map<Bucket, TreeMap<byte[], byte[]>> oracle = new EnumMap<>(Bucket.class);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void damageInDeadRecordsLosesNoKeyAndStopsNoCleaning(long seed) throws IOException {
        Random random = new Random(seed);
        new StoreProperties(FILE_KIB, true).write(root);
        Path oldest = root.resolve("00000000000.xd");
        try (XodusBackend store = XodusBackend.open(root, UnsyncedWriter::new)) {
            // This leaves an empty trie whose root is in the oldest file.
            store.apply(new ContractBatch().put(Bucket.ALARM, new byte[1], new byte[1]), Durability.BUFFERED);
            store.apply(new ContractBatch().delete(Bucket.ALARM, new byte[1]), Durability.BUFFERED);
            List<Long> roots = new ArrayList<>();
            while (store.sizeOnDisk() < FILE_BYTES + FILE_BYTES / 2) {
                write(store, random);
                try (XodusSnapshot state = (XodusSnapshot) store.snapshot()) {
                    BUCKETS.forEach(bucket -> roots.add(state.trie(bucket).root()));
                }
            }
            damage(
                    oldest,
                    roots.stream().filter(address -> address < FILE_BYTES).toList(),
                    random);
        }
        for (int start = 0; start < 2; start++) {
            try (Backend store = XodusBackend.open(root, UnsyncedWriter::new)) {
                for (int batch = 0; batch < 100; batch++) {
                    write(store, random);
                }
                await().atMost(30, TimeUnit.SECONDS)
                        .pollInterval(5, TimeUnit.MILLISECONDS)
                        .pollInSameThread()
                        .until(() -> {
                            write(store, random);
                            return !Files.exists(oldest);
                        });
                assertIntact(store);
            }
        }
    }

    private static void damage(Path file, List<Long> supersededRoots, Random random) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        for (long address : supersededRoots) {
            bytes[(int) address + random.nextInt(8)] ^= (byte) (1 << random.nextInt(8));
        }
        assertThat(file.toFile().setWritable(true)).isTrue();
        Files.write(file, bytes);
    }

    /** Keys of three letters share prefixes, and are prefixes of each other. */
    private void write(Backend store, Random random) throws BackendException {
        ContractBatch batch = new ContractBatch();
        for (Bucket bucket : BUCKETS) {
            TreeMap<byte[], byte[]> wanted =
                    oracle.computeIfAbsent(bucket, unused -> new TreeMap<>(Arrays::compareUnsigned));
            for (int i = 0; i < 4; i++) {
                byte[] key = new byte[1 + random.nextInt(10)];
                for (int at = bucket == Bucket.KEY ? 5 : 0; at < key.length; at++) {
                    key[at] = (byte) (random.nextInt(3) - 1);
                }
                byte[] value = new byte[random.nextInt(20)];
                random.nextBytes(value);
                if (i == 0) {
                    byte[] existing = Objects.requireNonNullElse(wanted.ceilingKey(key), key);
                    batch.delete(bucket, existing);
                    wanted.remove(existing);
                } else {
                    batch.put(bucket, key, value);
                    wanted.put(key, value);
                }
            }
        }
        store.apply(batch, Durability.BUFFERED);
    }

    private void assertIntact(Backend store) throws BackendException {
        try (BackendSnapshot state = store.snapshot()) {
            state.forgetCached();
            for (Bucket bucket : Bucket.values()) {
                TreeMap<byte[], byte[]> wanted = oracle.getOrDefault(bucket, new TreeMap<>(Arrays::compareUnsigned));
                assertThat(state.count(bucket)).isEqualTo(wanted.size());
                try (BackendSnapshot.Cursor found = state.scan(bucket, new byte[0], null)) {
                    for (Map.Entry<byte[], byte[]> entry : wanted.entrySet()) {
                        assertThat(found.next()).isTrue();
                        assertThat(found.key()).isEqualTo(entry.getKey());
                        assertThat(found.value()).isEqualTo(entry.getValue());
                    }
                    assertThat(found.next()).isFalse();
                }
            }
        }
    }
}
