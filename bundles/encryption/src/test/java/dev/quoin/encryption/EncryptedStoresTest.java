package dev.quoin.encryption;

import static dev.quoin.encryption.Contents.bytes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.CorruptRecordException;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.storage.RefusedException;
import dev.quoin.backend.contract.ContractBatch;
import dev.quoin.backend.mvstore.MvStoreFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EncryptedStoresTest {

    private static final byte[] KEY = bytes("revision");

    @TempDir
    private Path store;

    private void put(BackendFactory engine, Bucket bucket, byte[] key, byte[] value) throws BackendException {
        try (Backend backend = engine.open(store)) {
            backend.apply(new ContractBatch().put(bucket, key, value), Durability.SYNCED);
        }
    }

    private byte[] get(BackendFactory engine, Bucket bucket, byte[] key) throws BackendException {
        try (Backend backend = engine.open(store);
                BackendSnapshot state = backend.snapshot()) {
            return Objects.requireNonNull(state.get(bucket, key));
        }
    }

    private String allBytes() throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> files = Files.list(store)) {
            for (Path file : files.sorted().toList()) {
                all.append(Files.readString(file, ISO_8859_1));
            }
        }
        return all.toString();
    }

    @Test
    void theFilesShowNoValueAndNoNameOfAUserOrRole() throws IOException {
        ContractBatch batch = new ContractBatch().append(Bucket.AUTH_ROLES, bytes("secret role"), bytes(""));
        for (Bucket bucket : Bucket.values()) {
            batch.put(bucket, KEY, bytes("secret value"));
        }
        batch.put(Bucket.AUTH_USERS, bytes("secret user"), bytes("secret hash"));
        try (Backend backend = new EncryptedEngine().open(store)) {
            backend.apply(batch, Durability.SYNCED);
            try (BackendSnapshot state = backend.snapshot()) {
                assertThat(state.files()).isNull();
            }
        }
        assertThat(allBytes()).contains("revision").doesNotContain("secret");
    }

    @Test
    void hiddenNamesAreReadInTheirOwnOrder() throws IOException {
        ContractBatch batch = new ContractBatch();
        for (String name : List.of("a", "b", "bb", "c", "d", "e", "\u00ff")) {
            batch.append(Bucket.AUTH_USERS, bytes(name), bytes(name + "!"));
        }
        try (Backend backend = new EncryptedEngine().open(store)) {
            backend.apply(batch.delete(Bucket.AUTH_USERS, bytes("c")), Durability.BUFFERED);
            try (BackendSnapshot state = backend.snapshot()) {
                assertThat(users(state, "", null)).containsExactly("a=a!", "b=b!", "bb=bb!", "d=d!", "e=e!", "ÿ=ÿ!");
                assertThat(users(state, "b", bytes("e"))).containsExactly("b=b!", "bb=bb!", "d=d!");
                assertThat(state.count(Bucket.AUTH_USERS)).isEqualTo(6);
                assertThat(state.valueBytes(Bucket.AUTH_USERS, bytes("bb"))).isEqualTo(3);
                assertThat(state.valueBytes(Bucket.AUTH_USERS, bytes("c"))).isEqualTo(-1);
                try (BackendSnapshot.Lengths lengths = state.lengths(Bucket.AUTH_USERS)) {
                    assertThat(lengths.next()).isTrue();
                    assertThat(lengths.key()).isEqualTo(bytes("a"));
                    assertThat(lengths.valueBytes()).isEqualTo(2);
                }
            }
        }
    }

    private static List<String> users(BackendSnapshot state, String from, byte @Nullable [] to) throws IOException {
        List<String> users = new ArrayList<>();
        try (BackendSnapshot.Cursor cursor = state.scan(Bucket.AUTH_USERS, bytes(from), to)) {
            while (cursor.next()) {
                users.add(new String(cursor.key(), ISO_8859_1) + "=" + new String(cursor.value(), ISO_8859_1));
            }
        }
        return users;
    }

    @Test
    void aStoreInClearTextStaysSo() throws IOException {
        put(new EncryptedEngine(FixedKeys.OFF), Bucket.KEY, KEY, bytes("old"));
        assertThat(get(new EncryptedEngine(), Bucket.KEY, KEY)).isEqualTo(bytes("old"));
        put(new EncryptedEngine(), Bucket.KEY, KEY, bytes("new"));
        assertThat(get(new MvStoreFactory(), Bucket.KEY, KEY)).isEqualTo(bytes("new"));
    }

    @Test
    void aStoreWhoseCreationWasInterruptedIsEncrypted() throws IOException {
        new MvStoreFactory().open(store).close();
        Files.writeString(store.resolve(EncryptedStores.KEY_FILE + ".tmp"), "half");
        put(new EncryptedEngine(), Bucket.KEY, KEY, bytes("secret"));
        assertThat(allBytes()).doesNotContain("secret", "half");
    }

    @Test
    void aWrongOrMissingKeyIsNamedAndChangesNothing() throws IOException {
        put(new EncryptedEngine(), Bucket.KEY, KEY, bytes("value"));
        String before = allBytes();
        for (FixedKeys keys : List.of(FixedKeys.SECOND, FixedKeys.WRONG_FIRST)) {
            assertThatThrownBy(() -> new EncryptedEngine(keys).open(store))
                    .isExactlyInstanceOf(BackendException.class)
                    .hasMessageContaining("needs the encryption key k1")
                    .hasCauseInstanceOf(RefusedException.class);
        }
        assertThat(allBytes()).isEqualTo(before);
        assertThat(get(new EncryptedEngine(FixedKeys.OFF), Bucket.KEY, KEY)).isEqualTo(bytes("value"));
    }

    @Test
    void aDamagedHeaderIsDamageOfTheStore() throws IOException {
        put(new EncryptedEngine(), Bucket.KEY, KEY, bytes("value"));
        Path header = store.resolve(EncryptedStores.KEY_FILE);
        byte[] flipped = Files.readAllBytes(header);
        flipped[20] ^= 1;
        for (byte[] damaged : List.of(flipped, new byte[0])) {
            Files.write(header, damaged);
            assertThatThrownBy(() -> new EncryptedEngine().open(store)).isInstanceOf(DamagedStoreException.class);
        }
    }

    @Test
    void aValueIsAuthenticOnlyUnderItsKeyInItsBucket() throws IOException {
        BackendFactory engine = new MvStoreFactory();
        put(new EncryptedEngine(), Bucket.KEY, KEY, bytes("value"));
        byte[] stored = get(engine, Bucket.KEY, KEY);
        put(engine, Bucket.KEY, bytes("other"), stored);
        put(engine, Bucket.META, KEY, stored);
        put(engine, Bucket.LEASE, KEY, bytes("short"));

        assertThatThrownBy(() -> get(new EncryptedEngine(), Bucket.KEY, bytes("other")))
                .isInstanceOf(CorruptRecordException.class);
        for (Bucket bucket : List.of(Bucket.META, Bucket.LEASE)) {
            assertThatThrownBy(() -> get(new EncryptedEngine(), bucket, KEY))
                    .isInstanceOf(CorruptRecordException.class);
        }
    }
}
