package dev.quoin.backend.xodus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.api.backend.Durability;
import dev.quoin.backend.contract.ContractBatch;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class LogFileReaderTest {

    private static final int FILES = 40;

    @TempDir
    Path root;

    @BeforeEach
    void writeOneValueToEachFile() throws BackendException {
        new StoreProperties(16, true).write(root);
        try (Backend store = XodusBackend.open(root, UnsyncedWriter::new)) {
            for (int i = 0; i < FILES; i++) {
                store.apply(new ContractBatch().put(Bucket.KEY, new byte[] {(byte) i}, value(i)), Durability.BUFFERED);
            }
        }
    }

    @Test
    void manyThreadsReadMoreFilesThanMayBeOpen() throws Exception {
        Set<RandomAccessFile> opened = ConcurrentHashMap.newKeySet();
        LogFileReader reader = new LogFileReader(root.toFile(), 2) {
            @Override
            OpenFile open(long address) {
                OpenFile file = super.open(address);
                opened.add(file);
                return file;
            }
        };
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try (Backend store = XodusBackend.open(root, directory -> reader, UnsyncedWriter::new)) {
            Callable<Boolean> reading = () -> {
                assertIntact(store);
                return true;
            };
            for (Future<Boolean> read : threads.invokeAll(Collections.nCopies(100, reading))) {
                read.get();
            }
            synchronized (reader) {
                assertThat(stillOpen(opened)).isEqualTo(2);
            }
        } finally {
            threads.shutdown();
        }
        assertThatThrownBy(() -> reader.readCommitted(16 << 10, 0, new byte[1], 0, 1))
                .hasMessageContaining("missing");
        assertThat(stillOpen(opened)).isZero();
    }

    @Test
    void aFileThatIsLostWhileItIsClosedIsDamage() throws IOException {
        LogFileReader reader = new LogFileReader(root.toFile(), 2);
        try (Backend store = XodusBackend.open(root, directory -> reader, UnsyncedWriter::new)) {
            Files.delete(reader.file(20 * (16 << 10)).toPath());
            assertThatThrownBy(() -> assertIntact(store)).isInstanceOf(DamagedStoreException.class);
        }
    }

    @Test
    void shortReadsLoseNothing() throws BackendException {
        LogFileReader reader = new LogFileReader(root.toFile()) {
            @Override
            int readSome(long address, long position, byte[] output, int offset, int count) {
                return super.readSome(address, position, output, offset, Math.min(count, 100));
            }
        };
        try (Backend store = XodusBackend.open(root, directory -> reader, UnsyncedWriter::new)) {
            assertIntact(store);
        }
    }

    private static int stillOpen(Set<RandomAccessFile> files) throws IOException {
        int open = 0;
        for (RandomAccessFile file : files) {
            open += file.getFD().valid() ? 1 : 0;
        }
        return open;
    }

    private static void assertIntact(Backend store) throws BackendException {
        try (BackendSnapshot state = store.snapshot()) {
            for (int i = 0; i < FILES; i++) {
                assertThat(state.get(Bucket.KEY, new byte[] {(byte) i})).isEqualTo(value(i));
            }
        }
    }

    private static byte[] value(int number) {
        return Arrays.copyOf(new byte[] {(byte) number}, 15 << 10);
    }
}
