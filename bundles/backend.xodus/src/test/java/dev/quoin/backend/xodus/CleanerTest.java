package dev.quoin.backend.xodus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.backend.contract.ContractBatch;
import java.io.File;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class CleanerTest {
    private static final int MIB = 1 << 20;
    private static final int VALUE_BYTES = MIB / 16;
    private static final int KEYS = 64 * MIB / VALUE_BYTES;

    @Test
    void copiesNothingWhileAnOldSnapshotIsOpenAndFreesTheSpaceAfterItWithoutAnotherCommit(@TempDir Path root)
            throws BackendException {
        try (Backend backend = XodusBackend.open(root, UnsyncedWriter::new)) {
            try (BackendSnapshot pinned = backend.snapshot()) {
                ContractBatch deletions = new ContractBatch();
                for (int i = 0; i < KEYS; i++) {
                    backend.apply(
                            new ContractBatch().append(Bucket.KEY, key(i), new byte[VALUE_BYTES]), Durability.BUFFERED);
                    if (i % 4 != 0) {
                        deletions.delete(Bucket.KEY, key(i));
                    }
                }
                long before = backend.sizeOnDisk();
                backend.apply(deletions, Durability.BUFFERED);
                for (int i = 0; i < 200; i++) {
                    backend.apply(new ContractBatch().put(Bucket.META, key(0), key(i)), Durability.BUFFERED);
                }
                assertThat(backend.sizeOnDisk() - before).isLessThan(MIB);
                assertThat(pinned.count(Bucket.KEY)).isZero();
            }
            await().forever().until(() -> backend.sizeOnDisk() < 48 * MIB);
        }
    }

    @Test
    void findsTheDeletionsInAStoreOfManyFilesAfterAFewBatches(@TempDir Path root) throws BackendException {
        int files = 400;
        new StoreProperties(16, true).write(root);
        try (Backend backend = XodusBackend.open(root, UnsyncedWriter::new)) {
            ContractBatch deletions = new ContractBatch();
            for (int i = 0; i < files; i++) {
                backend.apply(new ContractBatch().append(Bucket.KEY, key(i), new byte[15 << 10]), Durability.BUFFERED);
                deletions.delete(Bucket.KEY, key(i));
            }
            backend.apply(deletions, Durability.BUFFERED);
            for (int i = 0; i < 9; i++) {
                backend.apply(new ContractBatch().put(Bucket.META, key(0), key(i)), Durability.BUFFERED);
            }
            await().forever().until(() -> backend.sizeOnDisk() < MIB);
        }
    }

    /** A cleaner that gets only one transaction for each batch never catches up in a small heap. */
    @Test
    void aBatchWaitsForTheWholeStepOfACleanerThatIsBehind(@TempDir Path root) throws BackendException {
        new StoreProperties(512, true).write(root);
        HoldingReader reader = new HoldingReader(root.toFile());
        try (Backend backend = XodusBackend.open(root, directory -> reader, UnsyncedWriter::new)) {
            ContractBatch deletions = new ContractBatch();
            for (int i = 0; i < KEYS / 4; i++) {
                backend.apply(
                        new ContractBatch().append(Bucket.KEY, key(i), new byte[VALUE_BYTES]), Durability.BUFFERED);
                if (i % 4 != 0) {
                    deletions.delete(Bucket.KEY, key(i));
                }
            }
            backend.apply(deletions, Durability.BUFFERED);
            backend.reclaim();
            await().forever().until(() -> reader.held);

            backend.apply(new ContractBatch().put(Bucket.META, key(0), key(0)), Durability.BUFFERED);
            assertThat(reader.released).isTrue();
        }
    }

    /** Holds the cleaner outside of a transaction until the test's thread waits for it. */
    private static final class HoldingReader extends LogFileReader {
        private final Thread test = Thread.currentThread();
        private volatile boolean held;
        private volatile boolean released;

        HoldingReader(File directory) {
            super(directory);
        }

        @Override
        int readSome(long address, long position, byte[] output, int offset, int count) {
            if (!held
                    && isIn(Thread.currentThread(), FileCleaning.class)
                    && isIn(Thread.currentThread(), LiveRecords.class)) {
                held = true;
                await().forever()
                        .pollInSameThread()
                        .until(() -> isIn(test, Cleaner.class) && test.getState() != Thread.State.RUNNABLE);
                released = true;
            }
            return super.readSome(address, position, output, offset, count);
        }

        private static boolean isIn(Thread thread, Class<?> type) {
            return Arrays.stream(thread.getStackTrace())
                    .anyMatch(frame -> frame.getClassName().equals(type.getName()));
        }
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }
}
