package dev.quoin.backend.xodus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.backend.contract.ContractBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LiveRecordsTest {

    private static final int FILE_KIB = 64;
    private static final long FILE_BYTES = FILE_KIB << 10;
    private static final int RECORDS = 70_000;
    private static final int BATCH_RECORDS = 1_000;

    @TempDir
    Path root;

    @ParameterizedTest
    @ValueSource(ints = {1, 3_000, RECORDS})
    void searchingAllFilesFindsEveryRecordAndReadsEachOnlyAFewTimes(int changesPerRevision) throws IOException {
        new StoreProperties(FILE_KIB, true).write(root);
        LogFileReader files = new LogFileReader(root.toFile());
        try (XodusBackend store = XodusBackend.open(root, unused -> files, UnsyncedWriter::new)) {
            Set<ByteBuffer> missing = fill(store, changesPerRevision);
            AtomicInteger nodesRead = new AtomicInteger();
            // A walk asks before each node whether it is canceled.
            LiveRecords live = new LiveRecords(
                    new TrieReader(files, FILE_BYTES),
                    FILE_BYTES,
                    () -> snapshot(store),
                    () -> nodesRead.incrementAndGet() < 0);
            live.updateIndex();
            nodesRead.set(0);
            try (XodusSnapshot state = snapshot(store)) {
                for (long file = 0; file < state.end(); file += FILE_BYTES) {
                    live.find(file, Long.MAX_VALUE).forEach(node -> missing.remove(node.key()));
                }
            }
            assertThat(missing).isEmpty();
            assertThat(nodesRead.get()).isBetween(RECORDS, 5 * RECORDS);
        }
    }

    private static Set<ByteBuffer> fill(XodusBackend store, int changesPerRevision) throws BackendException {
        Set<ByteBuffer> keys = new HashSet<>();
        for (int first = 0; first < RECORDS; first += BATCH_RECORDS) {
            ContractBatch batch = new ContractBatch();
            for (int i = first; i < first + BATCH_RECORDS; i++) {
                ByteBuffer key = ByteBuffer.allocate(17)
                        .putLong(i / changesPerRevision)
                        .put((byte) '_')
                        .putLong(i % changesPerRevision);
                batch.put(Bucket.KEY, key.array(), new byte[30]);
                keys.add(key.flip());
            }
            store.apply(batch, Durability.BUFFERED);
        }
        return keys;
    }

    private static XodusSnapshot snapshot(XodusBackend store) {
        try {
            return (XodusSnapshot) store.snapshot();
        } catch (BackendException e) {
            throw new AssertionError(e);
        }
    }
}
