package dev.quoin.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.WriteBatch;
import dev.quoin.backend.checksum.RecordChecksum;
import dev.quoin.backend.migration.SnapshotCopy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotCopyTest {

    private static final int PAIRS = 64;
    private static final int VALUE_BYTES = 1 << 10;

    private static final SnapshotCopy.Progress IGNORED = (keys, bytes) -> {};

    @TempDir
    Path directory;

    private final HeapEngine engine = new HeapEngine("heap", false);

    @Test
    void anEngineGetsAsMuchAtOnceAsItAsksFor() throws Exception {
        try (Backend from = engine.open(directory.resolve("from"))) {
            from.apply(new Revisions(), Durability.SYNCED);
            assertThat(batchesOfCopy(from, 8 << 10)).isEqualTo(8);
            assertThat(batchesOfCopy(from, 32 << 10)).isEqualTo(2);
        }
    }

    @Test
    void aCopyFailsIfTheTargetChangesARecord() throws Exception {
        Path target = directory.resolve("to");
        try (Backend from = engine.open(directory.resolve("from"));
                Backend to = engine.open(target)) {
            from.apply(new Revisions(), Durability.SYNCED);
            // The copy has two batches. The first record is damaged before the second batch.
            engine.trouble = () -> {
                if (engine.stored(target).count(Bucket.KEY) > 0) {
                    engine.damage(target, Bucket.KEY, new byte[Integer.BYTES]);
                }
            };
            try (BackendSnapshot all = from.snapshot()) {
                assertThatThrownBy(() -> new SnapshotCopy(IGNORED).copy(all, to).verify(to, records -> {}))
                        .isInstanceOf(BackendException.class)
                        .hasMessageContaining("the copy differs from the store");
            }
        }
    }

    private int batchesOfCopy(Backend from, int bytesMin) throws BackendException {
        engine.batchBytesMin = bytesMin;
        int before = engine.batches.get();
        try (BackendSnapshot all = from.snapshot();
                Backend to = engine.open(directory.resolve("to" + bytesMin))) {
            new SnapshotCopy(IGNORED).copy(all, to);
        }
        return engine.batches.get() - before;
    }

    /** So many pairs of one bucket, as they are stored. */
    private record Revisions() implements WriteBatch {

        @Override
        public int size() {
            return PAIRS;
        }

        @Override
        public void replay(Visitor visitor) throws BackendException {
            for (int i = 0; i < PAIRS; i++) {
                byte[] key = ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
                visitor.append(Bucket.KEY, key, RecordChecksum.add(Bucket.KEY, key, new byte[VALUE_BYTES]));
            }
        }
    }
}
