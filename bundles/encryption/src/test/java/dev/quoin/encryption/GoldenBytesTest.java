package dev.quoin.encryption;

import static dev.quoin.encryption.Contents.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.Bucket;
import dev.quoin.api.env.DiskFile;
import dev.quoin.env.fixture.CrashableDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** These bytes were made from FORMAT.md with OpenSSL's ciphers. The data key is the bytes from 0 to 31. */
class GoldenBytesTest {

    private static final Path FILE = Path.of("/file");

    private static final byte[] HEADER = hex("""
            51554f494e454e432d4145532d47434d 01
            b04f36271719b4bbc1ba2bb4f0a0a934c556c4e34c84fe9098b4f2f0d641246929bb47aa7c50e91e
            02 6b31""");
    private static final byte[] HEADER_SUM = hex("c7c61c2f");

    /** "hello, world" at 0, "disk!" at 7, a size of 16, and the last frame of a synced file. */
    private static final byte[] FRAMES = hex("""
            59883362 00000000 000000000000000c 5a5a5a5a5a5a5a5a5a5a5a5a 00000000 18b56c8c0cee24fb8573b5c7
            8e8b2be733d5f28a95f5f14f1c91d803
            e9667b8a 0000003c 0000000000070005 5a5a5a5a5a5a5a5a5a5a5a5a 00000001 d55a3057c9
            50b6f6dfc5a673dad71b8ba240adefbb
            e73eb030 00000071 0000000000100000 5a5a5a5a5a5a5a5a5a5a5a5a 00000002
            3917ec6d28ee7aeaad4612498e4217dd
            4a2d69c3 00000000 0000000000100000 5a5a5a5a5a5a5a5a5a5a5a5a 00000003
            5044f6d197d46d75055323ce8a2eba54""");

    private static final byte[] REVISION = hex("""
            5a5a5a5a5a5a5a5a5a5a5a5a 00000004 7c5f234ae6b4e5 3ccb40392d1176a934d49bdcc7c30282""");
    private static final byte[] USER_KEY = hex("46a6c7bf03ec2becdac20c64a55ef0acd304fc86726d9c87ab3b1765b5701def");
    private static final byte[] USER = hex("""
            5a5a5a5a5a5a5a5a5a5a5a5a 00000005 1fb5dbad8e74ed33b89818bdf983652db71eab a2ae3469d08d6b284916ee973532daad""");

    private final CrashableDisk stored = new CrashableDisk();

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replaceAll("\\s", ""));
    }

    private static byte[] goldenFile() {
        return ByteBuffer.allocate(Header.BYTES + FRAMES.length)
                .put(HEADER)
                .position(Header.BYTES - HEADER_SUM.length)
                .put(HEADER_SUM)
                .put(FRAMES)
                .array();
    }

    private DataKey goldenKey() throws IOException {
        try (DiskFile file = stored.create(FILE)) {
            file.write(ByteBuffer.wrap(goldenFile()), 0);
            return Objects.requireNonNull(Header.read(file, FILE)).unwrap(FixedKeys.FIRST, FILE);
        }
    }

    @Test
    void readsTheFile() throws IOException {
        goldenKey();
        assertThat(Contents.read(new EncryptedDisk(stored, FixedKeys.FIRST), FILE))
                .isEqualTo("hello, disk!\0\0\0\0");
    }

    /** The salt is random, and so is all that is encrypted with it. */
    @Test
    void writesTheSameHeaderAndHeads() throws IOException {
        DataKey key = goldenKey();
        Path copy = Path.of("/copy");
        DiskFile empty = stored.create(copy);
        Header.of(key, FixedKeys.FIRST, "k1").write(empty);
        try (DiskFile file = new EncryptedFile(empty, copy, key, true)) {
            file.write(Contents.buffer("hello, world"), 0);
            file.write(Contents.buffer("disk!"), 7);
            file.allocate(16);
            file.sync();
        }

        byte[] written = stored.bytes(copy);
        byte[] golden = goldenFile();
        assertThat(written).hasSameSizeAs(golden).startsWith(Arrays.copyOf(golden, Header.BYTES));
        for (int at : new int[] {512, 572, 625, 673}) {
            assertThat(ByteBuffer.wrap(written, at, Frame.HEAD_BYTES))
                    .isEqualTo(ByteBuffer.wrap(golden, at, Frame.HEAD_BYTES));
        }
    }

    @Test
    void readsTheRecordsOfAStore() throws IOException {
        StoreCipher cipher = new StoreCipher(goldenKey());

        assertThat(cipher.value(Bucket.KEY, bytes("rev1"), REVISION)).isEqualTo(bytes("a value"));
        assertThat(cipher.storedKey(Bucket.AUTH_USERS, bytes("alice"))).isEqualTo(USER_KEY);
        assertThat(cipher.hiddenKey(Bucket.AUTH_USERS, USER_KEY, USER)).isEqualTo(bytes("alice"));
        assertThat(cipher.value(Bucket.AUTH_USERS, USER_KEY, USER)).isEqualTo(bytes("her record"));
    }
}
