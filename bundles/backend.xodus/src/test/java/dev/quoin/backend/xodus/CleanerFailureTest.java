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
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import jetbrains.exodus.ExodusException;
import jetbrains.exodus.io.RemoveBlockType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One failed disk operation on the thread of Xodus's cleaner. */
@Timeout(120)
class CleanerFailureTest {
    private static final int MIB = 1 << 20;
    private static final int VALUE_BYTES = MIB / 16;
    private static final int KEYS = 64 * MIB / VALUE_BYTES;

    private final AtomicBoolean injected = new AtomicBoolean();

    @Test
    void aFailedWriteFailsTheNextCommitAndLosesNothing(@TempDir Path root) throws BackendException {
        try (Backend backend = XodusBackend.open(root, reader -> new FailingWriter(reader, "write"))) {
            cleanUntilItFails(backend);
            assertThatThrownBy(() -> commit(backend)).hasStackTraceContaining("injected");
        }
        assertIntact(root);
    }

    @Test
    void theCleanerGoesOnAfterAFileCouldNotBeRemoved(@TempDir Path root) throws BackendException {
        try (Backend backend = XodusBackend.open(root, reader -> new FailingWriter(reader, "remove"))) {
            cleanUntilItFails(backend);
            await().forever().pollInSameThread().until(() -> {
                commit(backend);
                return backend.sizeOnDisk() < 48 * MIB;
            });
        }
        assertIntact(root);
    }

    private void cleanUntilItFails(Backend backend) throws BackendException {
        ContractBatch deletions = new ContractBatch();
        for (int i = 0; i < KEYS; i++) {
            backend.apply(new ContractBatch().append(Bucket.KEY, key(i), value(i)), Durability.BUFFERED);
            if (i % 4 != 0) {
                deletions.delete(Bucket.KEY, key(i));
            }
        }
        backend.apply(deletions, Durability.BUFFERED);
        await().forever().pollInSameThread().until(() -> {
            backend.reclaim();
            return injected.get();
        });
    }

    private static void commit(Backend backend) throws BackendException {
        backend.apply(new ContractBatch().put(Bucket.META, key(0), key(0)), Durability.SYNCED);
    }

    private static void assertIntact(Path root) throws BackendException {
        try (Backend backend = XodusBackend.open(root, UnsyncedWriter::new);
                BackendSnapshot stored = backend.snapshot()) {
            assertThat(stored.count(Bucket.KEY)).isEqualTo(KEYS / 4);
            for (int i = 0; i < KEYS; i += 4) {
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
