package dev.quoin.backend.xodus;

import static dev.quoin.backend.xodus.XodusSettings.CACHE_PAGE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.backend.contract.ContractBatch;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GatheredWritesTest {

    private final AtomicInteger writes = new AtomicInteger();

    @ParameterizedTest
    @ValueSource(ints = {200, 4_000, 100_000})
    void aLargeBatchTakesOneWriteForManyPages(int valueBytes, @TempDir Path directory) throws IOException {
        int records = (10 << 20) / valueBytes;
        ContractBatch batch = new ContractBatch();
        for (int i = 0; i < records; i++) {
            batch.append(Bucket.KEY, key(i), value(i, valueBytes));
        }
        try (Backend store = XodusBackend.open(directory, CountingWriter::new)) {
            store.apply(batch, Durability.BUFFERED);
            assertThat(writes).hasValueBetween(1, (int) (store.sizeOnDisk() / CACHE_PAGE_BYTES / 12));
            try (BackendSnapshot stored = store.snapshot()) {
                for (int i = 0; i < records; i++) {
                    assertThat(stored.get(Bucket.KEY, key(i))).isEqualTo(value(i, valueBytes));
                }
            }
        }
    }

    /** A snapshot reads straight from the files, so it would miss a page that is still gathered. */
    @Test
    void aCommitThatEndsWithAFullPageIsInTheFile(@TempDir Path directory) throws IOException {
        int endedWithFullPage = 0;
        long besideValue = 0;
        try (Backend store = XodusBackend.open(directory, CountingWriter::new)) {
            for (int i = 0; i < 40; i++) {
                long before = store.sizeOnDisk();
                byte[] value = value(i, 3 * CACHE_PAGE_BYTES - (int) ((before + besideValue) % CACHE_PAGE_BYTES));
                store.apply(new ContractBatch().put(Bucket.KEY, key(0), value), Durability.BUFFERED);
                try (BackendSnapshot stored = store.snapshot()) {
                    assertThat(stored.get(Bucket.KEY, key(0))).isEqualTo(value);
                }
                besideValue = store.sizeOnDisk() - before - value.length;
                endedWithFullPage += store.sizeOnDisk() % CACHE_PAGE_BYTES == 0 ? 1 : 0;
            }
        }
        assertThat(endedWithFullPage).isPositive();
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private static byte[] value(int seed, int length) {
        byte[] value = new byte[length];
        new Random(seed).nextBytes(value);
        return value;
    }

    private final class CountingWriter extends LogFileWriter {

        CountingWriter(LogFileReader reader) {
            super(reader);
        }

        @Override
        void writeTo(RandomAccessFile open, byte[] bytes, int offset, int length) throws IOException {
            writes.incrementAndGet();
            super.writeTo(open, bytes, offset, length);
        }
    }
}
