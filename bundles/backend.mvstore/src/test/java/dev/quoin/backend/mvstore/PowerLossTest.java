package dev.quoin.backend.mvstore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.backend.contract.ContractBatch;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A power loss keeps any sectors of the writes since the last sync. */
@Timeout(60)
class PowerLossTest {

    private static final int KEYS = 40;
    private static final int SECTOR = 512;

    @TempDir
    Path root;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Unsynced(long position, byte[] bytes) {}

    /** Just before each sync, keeps an image of the file with random sectors of the unsynced writes missing. */
    private static final class Power extends DiskCalls {
        private final Random random;
        private final List<Unsynced> writes = new ArrayList<>();
        private final List<byte[]> images = new ArrayList<>();
        private byte[] durable = {};

        Power(Random random) {
            this.random = random;
        }

        @Override
        void write(RandomAccessFile file, long position, byte[] bytes, int offset, int count) throws IOException {
            writes.add(new Unsynced(position, Arrays.copyOfRange(bytes, offset, offset + count)));
            super.write(file, position, bytes, offset, count);
        }

        @Override
        void sync(RandomAccessFile file) throws IOException {
            images.add(image(random.nextBoolean() ? 0.02 : 0.5));
            writes.clear();
            durable = new byte[(int) file.length()];
            file.seek(0);
            file.readFully(durable);
        }

        private byte[] image(double lostShare) {
            byte[] image = durable.clone();
            for (Unsynced write : writes) {
                int start = (int) write.position;
                image = Arrays.copyOf(image, Math.max(image.length, start + write.bytes.length));
                for (int at = 0; at < write.bytes.length; at += SECTOR) {
                    if (random.nextDouble() >= lostShare) {
                        System.arraycopy(write.bytes, at, image, start + at, Math.min(SECTOR, write.bytes.length - at));
                    }
                }
            }
            return image;
        }
    }

    /** Everything is overwritten again and again, so that room is freed and used again. */
    private static ContractBatch batch(Random random, long round) {
        ContractBatch batch = new ContractBatch();
        for (int key = 0; key < KEYS; key++) {
            byte[] value = new byte[2_000 + random.nextInt(2_000)];
            Arrays.fill(value, (byte) round);
            ByteBuffer.wrap(value).putLong(round);
            batch.put(Bucket.META, new byte[] {(byte) key}, value);
        }
        return batch;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void opensWholeWhicheverSectorsAreLost(long seed) throws Exception {
        Random random = new Random(seed);
        Power power = new Power(random);
        Path crashed = Files.createDirectory(root.resolve("crashed"));
        try (Backend backend = MvStoreBackend.open(root.resolve("store"), power)) {
            backend.apply(batch(random, 0), Durability.SYNCED);
            long synced = 0;
            for (long round = 1; round <= 20; round++) {
                power.images.clear();
                boolean sync = round % 5 == 0;
                backend.apply(batch(random, round), sync ? Durability.SYNCED : Durability.BUFFERED);
                assertThat(!sync || !power.images.isEmpty()).isTrue();
                for (byte[] image : power.images) {
                    Files.write(crashed.resolve("store.mv"), image);
                    try (Backend reopened = MvStoreBackend.open(crashed, new UnsyncedCalls())) {
                        assertThat(rounds(reopened)).as("seed %d", seed).isBetween(synced, round);
                    }
                }
                synced = sync ? round : synced;
            }
        }
    }

    /** The one round that all keys are of. */
    private static long rounds(Backend backend) throws BackendException {
        try (BackendSnapshot now = backend.snapshot();
                BackendSnapshot.Cursor pairs = now.scan(Bucket.META, new byte[0], null)) {
            long round = -1;
            int seen = 0;
            while (pairs.next()) {
                long of = ByteBuffer.wrap(pairs.value()).getLong();
                assertThat(round == -1 || round == of).isTrue();
                byte[] filling = new byte[pairs.value().length];
                Arrays.fill(filling, (byte) of);
                assertThat(pairs.value())
                        .isEqualTo(ByteBuffer.wrap(filling).putLong(of).array());
                round = of;
                seen++;
            }
            assertThat(seen).isEqualTo(KEYS);
            return round;
        }
    }
}
