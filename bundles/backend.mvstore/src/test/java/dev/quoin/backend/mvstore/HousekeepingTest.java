package dev.quoin.backend.mvstore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.backend.contract.ContractBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class HousekeepingTest {
    private static final int KEYS = 2_000;
    private static final int MIB = 1 << 20;

    @Test
    void aPinnedSnapshotDoesNotMakeEveryBatchRewriteChunks(@TempDir Path root) throws Exception {
        try (Backend backend = MvStoreBackend.open(root, new UnsyncedCalls())) {
            for (int first = 0; first < KEYS; first += 100) {
                ContractBatch batch = new ContractBatch();
                for (int i = first; i < first + 100; i++) {
                    batch.put(Bucket.KEY, key(i), new byte[20_000]);
                }
                backend.apply(batch, Durability.BUFFERED);
            }
            try (BackendSnapshot pinned = backend.snapshot()) {
                ContractBatch deletions = new ContractBatch();
                for (int i = 0; i < KEYS; i++) {
                    if (i % 100 < 48) {
                        deletions.delete(Bucket.KEY, key(i));
                    }
                }
                backend.apply(deletions, Durability.BUFFERED);
                long before = backend.sizeOnDisk();

                writeSmallBatches(backend);

                assertThat(backend.sizeOnDisk() - before).isLessThan(6L * MIB);
                assertThat(pinned.count(Bucket.KEY)).isEqualTo(KEYS);
            }
            long pinnedSize = backend.sizeOnDisk();
            writeSmallBatches(backend);
            assertThat(backend.sizeOnDisk()).isLessThan(pinnedSize + 12L * MIB);
        }
    }

    private static void writeSmallBatches(Backend backend) throws BackendException {
        for (int i = 0; i < 20; i++) {
            ContractBatch batch = new ContractBatch();
            batch.put(Bucket.META, key(0), key(i));
            backend.reclaim();
            backend.apply(batch, Durability.BUFFERED);
        }
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }
}
