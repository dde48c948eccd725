package dev.quoin.archiver.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Checksums;
import dev.quoin.archiver.store.DamagedFileException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Arrays;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EncryptionTest {

    private static final int DIGEST_BYTES = 32;
    private static final PrivateKeys KEYS = PrivateKeys.NONE.withNewKey();
    private static final ArchiveFile FILE = file(1);

    private record OneFile(InputStream content) implements ArchiveStore {
        OneFile(byte[] content) {
            this(new ByteArrayInputStream(content));
        }

        @Override
        public InputStream get(String name) {
            return content;
        }

        @Override
        public void put(String name, InputStream other) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void list(String prefix, Consumer<String> each) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void delete(String name) {
            throw new UnsupportedOperationException();
        }
    }

    private static ArchiveFile file(long index) {
        return new ArchiveFile(
                ArchiveFile.Kind.LOG,
                index,
                index,
                1,
                1,
                0,
                1,
                0,
                null,
                KEYS.ids().get(0),
                "");
    }

    private static byte[] encrypt(byte[] content) throws IOException {
        return PublicKey.parse(KEYS.publicText())
                .encrypt(FILE, new ByteArrayInputStream(content))
                .readAllBytes();
    }

    private static byte[] decrypt(PrivateKeys keys, ArchiveFile file, OneFile store) throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        keys.copy(store, file, content);
        return content.toByteArray();
    }

    /** Around the sizes of Tink's first segment and of a piece. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 65_479, 65_480, 65_481, 65_535, 65_536, 65_537, 200_000})
    void contentIsReadBackAfterARotation(int size) throws IOException {
        byte[] content = new byte[size];
        new Random(size).nextBytes(content);
        byte[] stored = encrypt(content);
        PrivateKeys rotated = PrivateKeys.parse(KEYS.withNewKey().privateText());
        assertThat(decrypt(rotated, FILE, new OneFile(stored))).isEqualTo(content);
        assertThat(Checksums.intact(new OneFile(stored), FILE)).isTrue();
    }

    @Test
    void everyChangedByteTruncationOrOtherNameIsDamage() throws IOException {
        byte[] stored = encrypt(new byte[10]);
        for (int i = 0; i < stored.length; i++) {
            byte[] changed = stored.clone();
            changed[i] ^= (byte) 0x81;
            assertThat(Checksums.intact(new OneFile(changed), FILE)).isFalse();
            if (i < stored.length - DIGEST_BYTES) {
                assertDamaged(FILE, changed);
            }
            assertDamaged(FILE, Arrays.copyOf(stored, i));
        }
        assertDamaged(file(2), stored);
    }

    private static void assertDamaged(ArchiveFile file, byte[] stored) {
        assertThatThrownBy(() -> decrypt(KEYS, file, new OneFile(stored))).isInstanceOf(DamagedFileException.class);
    }

    @Test
    void failureOfTheStoreIsNotDamage() throws IOException {
        InputStream closed = InputStream.nullInputStream();
        closed.close();
        InputStream half = new ByteArrayInputStream(encrypt(new byte[200_000]), 0, 100_000);
        assertThatThrownBy(() -> decrypt(KEYS, FILE, new OneFile(new SequenceInputStream(half, closed))))
                .isExactlyInstanceOf(IOException.class)
                .hasMessage("Stream closed");
    }

    @Test
    void theOtherHalfOfAPairIsNamed() {
        assertThatThrownBy(() -> PublicKey.parse(KEYS.privateText())).hasMessageStartingWith("this is a private key");
        assertThatThrownBy(() -> PrivateKeys.parse(KEYS.publicText())).hasMessageStartingWith("this is a public key");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{}", "[]", "{\"primaryKeyId\":1,\"key\":[]}", "hunter2"})
    void anythingElseIsRefusedAndNotQuoted(String text) {
        assertThatThrownBy(() -> PublicKey.parse(text))
                .hasMessage("this is not a public key from 'quoin archive keygen'");
        assertThatThrownBy(() -> PrivateKeys.parse(text))
                .hasMessage("this is not a private key from 'quoin archive keygen'");
    }
}
