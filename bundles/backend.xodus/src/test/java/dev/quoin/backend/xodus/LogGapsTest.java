package dev.quoin.backend.xodus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.api.backend.Durability;
import dev.quoin.backend.contract.ContractBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import jetbrains.exodus.log.LogUtil;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store with one value in each file, of which the cleaner has deleted about the first half. */
@Timeout(120)
class LogGapsTest {
    private static final int FILE_KIB = 64;
    private static final int VALUE_BYTES = 60 << 10;
    private static final int KEYS = 60;
    private static final long LIVE_FILE = 45L * FILE_KIB * 1024;

    @TempDir
    Path root;

    @BeforeEach
    void makeStore() throws BackendException {
        new StoreProperties(FILE_KIB, true).write(root);
        try (Backend backend = XodusBackend.open(root, UnsyncedWriter::new)) {
            ContractBatch deletions = new ContractBatch();
            for (int i = 0; i < KEYS; i++) {
                backend.apply(
                        new ContractBatch().append(Bucket.KEY, key(i), new byte[VALUE_BYTES]), Durability.BUFFERED);
                if (i < KEYS / 2) {
                    deletions.delete(Bucket.KEY, key(i));
                }
            }
            backend.apply(deletions, Durability.BUFFERED);
            backend.reclaim();
            await().forever().until(() -> backend.sizeOnDisk() < 50L * FILE_KIB * 1024);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLostOlderFileIsDamageAtEveryStart(boolean recorded) throws IOException {
        if (!recorded) {
            Files.delete(root.resolve(LogGaps.FILE));
        }
        Files.delete(liveFile());
        assertRefused();
    }

    @Test
    void aFileThatIsLostWhileTheCleanerDeletesOthersIsDamage() throws IOException {
        try (Backend backend = XodusBackend.open(root, UnsyncedWriter::new)) {
            Files.delete(liveFile());
            String before = Files.readString(root.resolve(LogGaps.FILE));
            for (int i = 0; i < KEYS; i++) {
                backend.apply(new ContractBatch().put(Bucket.META, key(0), new byte[VALUE_BYTES]), Durability.BUFFERED);
            }
            backend.reclaim();
            await().forever()
                    .until(() -> !Files.readString(root.resolve(LogGaps.FILE)).equals(before));
        }
        assertRefused();
    }

    @Test
    void theGapsOfTheCleanerCostNoReads() throws BackendException {
        assertThat(filesReadByOpening()).doesNotContain(LIVE_FILE);
    }

    /** An earlier release deletes files without updating the record, and so does a member that is killed. */
    @ParameterizedTest
    @ValueSource(strings = {"1\n", "9999\n", ""})
    void aWrongRecordCostsOneWalkAndIsNoDamage(String content) throws IOException {
        Files.writeString(root.resolve(LogGaps.FILE), content);
        assertThat(filesReadByOpening()).contains(LIVE_FILE);
        assertThat(filesReadByOpening()).doesNotContain(LIVE_FILE);
    }

    private void assertRefused() {
        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(
                            () -> XodusBackend.open(root, UnsyncedWriter::new).close())
                    .hasMessageContaining(liveFile() + " is missing")
                    .matches(e -> DamagedStoreException.classify("", e) instanceof DamagedStoreException);
        }
    }

    private Set<Long> filesReadByOpening() throws BackendException {
        Set<Long> read = ConcurrentHashMap.newKeySet();
        Thread opening = Thread.currentThread();
        LogFileReader reader = new LogFileReader(root.toFile()) {
            @Override
            int readSome(long address, long position, byte[] output, int offset, int count) {
                if (Thread.currentThread() == opening) {
                    read.add(address);
                }
                return super.readSome(address, position, output, offset, count);
            }
        };
        try (Backend backend = XodusBackend.open(root, directory -> reader, UnsyncedWriter::new);
                BackendSnapshot state = backend.snapshot()) {
            Set<Long> byOpening = Set.copyOf(read);
            for (int i = KEYS / 2; i < KEYS; i++) {
                assertThat(state.get(Bucket.KEY, key(i))).hasSize(VALUE_BYTES);
            }
            return byOpening;
        }
    }

    private Path liveFile() {
        return root.resolve(LogUtil.getLogFilename(LIVE_FILE));
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }
}
