package dev.quoin.backend.xodus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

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
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import jetbrains.exodus.ExodusException;
import jetbrains.exodus.io.RemoveBlockType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One failed disk operation on the thread of Xodus's cleaner. */
@Timeout(120)
class CleanerFailureTest {
    private static final int MIB = 1 << 20;
    private static final int VALUE_BYTES = MIB / 16;

    /** Twice Xodus's cache, so that the cleaner has to read from the files. */
    private final int keys = 8 * MIB / VALUE_BYTES;

    private final AtomicBoolean injected = new AtomicBoolean();

    @TempDir
    private Path root;

    @BeforeEach
    void useSmallFiles() throws BackendException {
        new StoreProperties(512, true).write(root);
    }

    @Test
    void aFailedWriteFailsTheNextCommitAndLosesNothing() throws BackendException {
        try (Backend backend = XodusBackend.open(root, reader -> new FailingWriter(reader, "write"))) {
            cleanUntilItFails(backend);
            assertThatThrownBy(() -> commit(backend)).hasStackTraceContaining("injected");
        }
        assertIntact();
    }

    @Test
    void theCleanerGoesOnAfterAFileCouldNotBeRemoved() throws BackendException {
        try (Backend backend = XodusBackend.open(root, reader -> new FailingWriter(reader, "remove"))) {
            cleanUntilItFails(backend);
            commitUntilCleaned(backend);
        }
        assertIntact();
    }

    @Test
    void theCleanerGoesOnAfterAFailedReadInItsScan() throws BackendException {
        assertSurvivesFailedReadIn("cleanNext", 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"updateIndex", "rewrite"})
    @Tag("long")
    void theCleanerGoesOnAfterAFailedReadHalfway(String method) throws BackendException {
        assertSurvivesFailedReadIn(method, 5);
    }

    private void assertSurvivesFailedReadIn(String failing, int failingRead) throws BackendException {
        try (Backend backend = XodusBackend.open(
                root, directory -> new FailingReader(directory, failing, failingRead), UnsyncedWriter::new)) {
            cleanUntilItFails(backend);
            commitUntilCleaned(backend);
        }
        assertIntact();
    }

    private void cleanUntilItFails(Backend backend) throws BackendException {
        ContractBatch deletions = new ContractBatch();
        for (int i = 0; i < keys; i++) {
            backend.apply(new ContractBatch().append(Bucket.KEY, key(i), value(i)), Durability.BUFFERED);
            if (i % 4 != 0) {
                deletions.delete(Bucket.KEY, key(i));
            }
        }
        backend.apply(deletions, Durability.BUFFERED);
        await().atMost(1, TimeUnit.MINUTES).pollInSameThread().until(() -> {
            backend.reclaim();
            return injected.get();
        });
    }

    private void commitUntilCleaned(Backend backend) {
        await().atMost(1, TimeUnit.MINUTES).pollInSameThread().until(() -> {
            commit(backend);
            return backend.sizeOnDisk() < 3L * keys * VALUE_BYTES / 4;
        });
    }

    private static void commit(Backend backend) throws BackendException {
        backend.apply(new ContractBatch().put(Bucket.META, key(0), key(0)), Durability.SYNCED);
    }

    private void assertIntact() throws BackendException {
        try (Backend backend = XodusBackend.open(root, UnsyncedWriter::new);
                BackendSnapshot stored = backend.snapshot()) {
            assertThat(stored.count(Bucket.KEY)).isEqualTo(keys / 4);
            for (int i = 0; i < keys; i += 4) {
                assertThat(stored.get(Bucket.KEY, key(i))).isEqualTo(value(i));
            }
        }
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private static byte[] value(int number) {
        return Arrays.copyOf(key(number), VALUE_BYTES);
    }

    private final class FailingReader extends LogFileReader {
        private final Thread test = Thread.currentThread();
        private final AtomicInteger readsLeft;
        private final String failing;

        FailingReader(File directory, String failing, int failingRead) {
            super(directory);
            this.readsLeft = new AtomicInteger(failingRead);
            this.failing = failing;
        }

        @Override
        int readSome(long address, long position, byte[] output, int offset, int count) {
            if (!Thread.currentThread().equals(test) && isInFailingMethod() && readsLeft.decrementAndGet() == 0) {
                injected.set(true);
                throw new ExodusException("cannot read", new IOException("injected"));
            }
            return super.readSome(address, position, output, offset, count);
        }

        private boolean isInFailingMethod() {
            return StackWalker.getInstance()
                    .walk(frames ->
                            frames.anyMatch(frame -> frame.getMethodName().equals(failing)));
        }
    }

    private final class FailingWriter extends LogFileWriter {
        private final Thread test = Thread.currentThread();
        private final String failing;

        FailingWriter(LogFileReader reader, String failing) {
            super(reader);
            this.failing = failing;
        }

        @Override
        void writeTo(RandomAccessFile open, byte[] bytes, int offset, int length) throws IOException {
            if (failing.equals("write") && !Thread.currentThread().equals(test) && !injected.getAndSet(true)) {
                super.writeTo(open, bytes, offset, length / 2);
                throw new IOException("injected");
            }
            super.writeTo(open, bytes, offset, length);
        }

        @Override
        public void removeBlock(long address, RemoveBlockType how) {
            if (failing.equals("remove") && !injected.getAndSet(true)) {
                throw new ExodusException("injected");
            }
            super.removeBlock(address, how);
        }

        @Override
        void sync(RandomAccessFile open) {}
    }
}
