package dev.quoin.backend.mvstore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.backend.contract.ContractBatch;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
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

    @Test
    void theFileShrinksAfterADeletionWithoutFurtherBatchesAndOnANearlyFullDisk(@TempDir Path root) throws Exception {
        AtomicLong capacity = new AtomicLong(Long.MAX_VALUE);
        DiskCalls calls = new DiskCalls() {
            @Override
            long usableBytes(File file) {
                return capacity.get() - file.length();
            }

            @Override
            void sync(RandomAccessFile file) throws IOException {
                assertThat(file.length()).isLessThanOrEqualTo(capacity.get());
            }
        };
        try (Backend backend = MvStoreBackend.open(root, calls)) {
            ContractBatch deletions = new ContractBatch();
            for (int first = 0; first < 2 * KEYS; first += 100) {
                ContractBatch batch = new ContractBatch();
                for (int i = first; i < first + 100; i++) {
                    batch.put(Bucket.KEY, key(i), new byte[20_000]);
                    if (i % 4 != 0) {
                        deletions.delete(Bucket.KEY, key(i));
                    }
                }
                backend.apply(batch, Durability.BUFFERED);
            }
            long full = backend.sizeOnDisk();
            capacity.set(full + 4 * MIB);
            backend.apply(deletions, Durability.BUFFERED);

            for (int step = 0; step < 60; step++) {
                backend.reclaim();
            }

            assertThat(backend.sizeOnDisk()).isLessThan(full * 6 / 10);
        }
        try (Backend reopened = MvStoreBackend.open(root, calls);
                BackendSnapshot state = reopened.snapshot()) {
            assertThat(state.count(Bucket.KEY)).isEqualTo(KEYS / 2);
            for (int i = 0; i < 2 * KEYS; i += 4) {
                assertThat(state.get(Bucket.KEY, key(i))).hasSize(20_000);
            }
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
