package dev.quoin.provider.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.env.DiskFile;
import dev.quoin.env.fixture.Crash;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Random;

/** Makes seeded changes to a file, and the same to an array, which says what the file must hold. */
final class FileWorkload {

    private final long seed;
    private final Random random;
    private byte[] expected = new byte[0];

    /** The bytes that were synced, and have not been changed since. */
    private final BitSet durable = new BitSet();

    FileWorkload(long seed) {
        this.seed = seed;
        this.random = new Random(seed);
    }

    void change(DiskFile file) throws IOException {
        switch (random.nextInt(8)) {
            case 0 -> {
                int size = Math.min(expected.length, number());
                durable.clear(size, expected.length);
                expected = Arrays.copyOf(expected, size);
                file.truncate(size);
            }
            case 1 -> {
                int size = number();
                expected = Arrays.copyOf(expected, Math.max(size, expected.length));
                file.allocate(size);
            }
            case 2, 3, 4 -> write(file, expected.length);
            default -> write(file, number());
        }
    }

    /** Small and large numbers, often at or beside a power of two, where a provider's blocks may end. */
    private int number() {
        int power = 1 << random.nextInt(18);
        return random.nextBoolean() ? random.nextInt(power) : power - 1 + random.nextInt(3);
    }

    private void write(DiskFile file, int position) throws IOException {
        byte[] bytes = new byte[Math.max(1, number())];
        random.nextBytes(bytes);
        expected = Arrays.copyOf(expected, Math.max(expected.length, position + bytes.length));
        System.arraycopy(bytes, 0, expected, position, bytes.length);
        durable.clear(position, position + bytes.length);

        ByteBuffer source = buffer(bytes.length);
        source.duplicate().put(bytes);
        ByteBuffer passed = random.nextInt(4) == 0 ? source.asReadOnlyBuffer() : source.duplicate();
        file.write(passed, position);
        assertThat(passed.remaining())
                .as("seed %d: the bytes that a write has left", seed)
                .isZero();
        assertThat(source).as("seed %d: the caller's bytes after a write", seed).isEqualTo(ByteBuffer.wrap(bytes));
    }

    /** A buffer whose remaining bytes are neither at the start nor at the end of its memory. */
    private ByteBuffer buffer(int length) {
        int capacity = length + 8;
        ByteBuffer whole = random.nextInt(4) == 0 ? ByteBuffer.allocateDirect(capacity) : ByteBuffer.allocate(capacity);
        return whole.position(1).slice().position(2).limit(2 + length);
    }

    void sync(DiskFile file) throws IOException {
        file.sync();
        durable.set(0, expected.length);
    }

    void checkSomeRange(DiskFile file) throws IOException {
        assertThat(file.size()).as("seed %d: the size", seed).isEqualTo(expected.length);
        assertThat(file.read(buffer(1), expected.length + (long) random.nextInt(2) * number()))
                .as("seed %d: a read at or after the end", seed)
                .isEqualTo(-1);
        if (expected.length > 0) {
            int position = random.nextInt(expected.length);
            int length = Math.max(1, number());
            ByteBuffer target = buffer(length);
            int start = target.position();
            int read = file.read(target, position);
            assertThat(read)
                    .as("seed %d: the bytes read", seed)
                    .isBetween(1, Math.min(length, expected.length - position));
            assertThat(target.flip().position(start))
                    .as("seed %d: %d bytes from %d", seed, read, position)
                    .isEqualTo(ByteBuffer.wrap(expected, position, read));
        }
    }

    void checkAll(DiskFile file) throws IOException {
        assertThat(Arrays.mismatch(content(file), expected))
                .as("seed %d: the first wrong byte", seed)
                .isEqualTo(-1);
    }

    /** Reads only the durable bytes, because nothing is promised of the others after a crash. */
    void checkDurable(DiskFile file, Crash crash) throws IOException {
        for (int from = durable.nextSetBit(0); from >= 0; from = durable.nextSetBit(durable.nextClearBit(from))) {
            int to = durable.nextClearBit(from);
            assertThat(Arrays.mismatch(read(file, from, to - from), 0, to - from, expected, from, to))
                    .as(
                            "seed %d, %s: the first wrong byte of those that were synced from %d to %d",
                            seed, crash, from, to)
                    .isEqualTo(-1);
        }
    }

    static byte[] content(DiskFile file) throws IOException {
        return read(file, 0, Math.toIntExact(file.size()));
    }

    private static byte[] read(DiskFile file, int position, int length) throws IOException {
        byte[] bytes = new byte[length];
        // A hole must be written into the buffer too.
        Arrays.fill(bytes, (byte) 0x55);
        ByteBuffer target = ByteBuffer.wrap(bytes);
        while (target.hasRemaining()) {
            int next = position + target.position();
            assertThat(file.read(target, next)).as("the bytes read at %d", next).isPositive();
        }
        return bytes;
    }
}
