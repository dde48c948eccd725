package dev.quoin.backend.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.WriteBatch;
import dev.quoin.api.env.DiskFile;
import dev.quoin.backend.HeapEngine;
import dev.quoin.backend.buffer.WriteBuffer;
import dev.quoin.backend.checksum.RecordChecksum;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.fixture.FaultyDisk;
import dev.quoin.env.fixture.ForwardingDisk;
import dev.quoin.env.fixture.ForwardingFile;
import dev.quoin.env.fixture.Pairs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TeeQueueTest {

    @TempDir
    Path directory;

    private static WriteBuffer batch(Random random, Pairs wanted) {
        WriteBuffer batch = new WriteBuffer();
        Bucket[] buckets = Bucket.values();
        for (int i = 0; i < 20; i++) {
            Bucket bucket = buckets[random.nextInt(buckets.length)];
            byte[] key = {(byte) random.nextInt(16)};
            byte[] value = new byte[random.nextInt(100)];
            random.nextBytes(value);
            if (random.nextInt(3) == 0) {
                batch.delete(bucket, key);
                wanted.of(bucket).remove(key);
            } else {
                batch.put(bucket, key, value);
                wanted.of(bucket).put(key, RecordChecksum.add(bucket, key, value));
            }
        }
        batch.endTransaction();
        return batch;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void givesBackInOrderWhatWasSpilledAndWhatWasNot(long seed) throws BackendException {
        Random random = new Random(seed);
        Pairs wanted = new Pairs();
        HeapEngine engine = new HeapEngine("memory", false);
        Backend target = engine.open(directory.resolve("target"));
        try (TeeQueue queue = new TeeQueue(new LocalDisk(), directory.resolve("spill"), 2_000)) {
            int size = 0;
            for (int round = 0; round < 200; round++) {
                for (int added = random.nextInt(4); added > 0; added--) {
                    queue.add(batch(random, wanted));
                    size++;
                }
                for (int taken = random.nextInt(4); taken > 0 && size > 0; taken--) {
                    target.apply(queue.poll(), Durability.BUFFERED);
                    size--;
                }
                assertThat(queue.size()).isEqualTo(size);
            }
            for (WriteBatch left = queue.poll(); left != null; left = queue.poll()) {
                target.apply(left, Durability.BUFFERED);
            }
        }
        try (BackendSnapshot copied = target.snapshot()) {
            for (Bucket bucket : Bucket.values()) {
                try (BackendSnapshot.Cursor pairs = copied.scan(bucket, new byte[0], null)) {
                    for (Map.Entry<byte[], byte[]> pair : wanted.of(bucket).entrySet()) {
                        assertThat(pairs.next()).as("seed %d", seed).isTrue();
                        assertThat(pairs.key()).as("seed %d", seed).isEqualTo(pair.getKey());
                        assertThat(pairs.value()).as("seed %d", seed).isEqualTo(pair.getValue());
                    }
                    assertThat(pairs.next()).as("seed %d", seed).isFalse();
                }
            }
        }
        assertThat(Files.exists(directory.resolve("spill"))).isFalse();
    }

    /** What the system writes of its own accord it writes all at once, and the log waits for it. */
    @Test
    void leavesLittleForTheSystemToWriteLater() throws BackendException {
        UnsyncedBytes disk = new UnsyncedBytes();
        try (TeeQueue queue = new TeeQueue(disk, directory.resolve("spill"), 0)) {
            for (int i = 0; i < 1_000; i++) {
                queue.add(batch(new Random(i), new Pairs()));
                queue.sync();
            }
        }
        assertThat(disk.written).isGreaterThan(2 * TeeQueue.UNSYNCED_BYTES_MIN);
        assertThat(disk.unsyncedMost).isLessThan(TeeQueue.UNSYNCED_BYTES_MIN + (10 << 10));
    }

    @Test
    void tellsTheCopierWhenItCannotSpill() throws BackendException {
        try (TeeQueue queue = new TeeQueue(FaultyDisk.failingFrom(new LocalDisk(), 0), directory.resolve("spill"), 0)) {
            queue.add(batch(new Random(1), new Pairs()));
            queue.add(batch(new Random(2), new Pairs()));
            assertThatThrownBy(queue::poll).hasMessageContaining("injected fault");
        }
    }

    @Test
    void tellsTheCopierWhenTheFileIsTruncated() throws IOException {
        Path file = directory.resolve("spill");
        try (TeeQueue queue = new TeeQueue(new LocalDisk(), file, 0)) {
            queue.add(batch(new Random(1), new Pairs()));
            Files.write(file, new byte[1]);
            assertThatThrownBy(queue::poll).isInstanceOf(BackendException.class).hasMessageContaining("cannot read");
        }
    }

    @Test
    void spillsAppendedRecords() throws BackendException {
        byte[] key = {1};
        byte[] value = {2, 3};
        WriteBuffer batch = new WriteBuffer();
        batch.append(Bucket.KEY, key, value);
        batch.endTransaction();
        try (TeeQueue queue = new TeeQueue(new LocalDisk(), directory.resolve("spill"), 0);
                Backend target = new HeapEngine("memory", false).open(directory.resolve("target"))) {
            queue.add(batch);
            assertThat(directory.resolve("spill")).isNotEmptyFile();
            target.apply(queue.poll(), Durability.BUFFERED);
            try (BackendSnapshot copied = target.snapshot()) {
                assertThat(copied.get(Bucket.KEY, key)).isEqualTo(RecordChecksum.add(Bucket.KEY, key, value));
            }
        }
    }

    /** A disk that counts what was written to new files and not synced. */
    private static final class UnsyncedBytes extends ForwardingDisk {
        private long written;
        private long unsynced;
        private long unsyncedMost;

        UnsyncedBytes() {
            super(new LocalDisk());
        }

        @Override
        public DiskFile create(Path file) throws IOException {
            return new ForwardingFile(super.create(file)) {
                @Override
                public void write(ByteBuffer source, long position) throws IOException {
                    written += source.remaining();
                    unsynced += source.remaining();
                    unsyncedMost = Math.max(unsyncedMost, unsynced);
                    super.write(source, position);
                }

                @Override
                public void sync() throws IOException {
                    super.sync();
                    unsynced = 0;
                }
            };
        }
    }
}
