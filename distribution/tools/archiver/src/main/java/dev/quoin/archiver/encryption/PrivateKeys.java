package dev.quoin.archiver.encryption;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.crypto.tink.HybridDecrypt;
import com.google.crypto.tink.InsecureSecretKeyAccess;
import com.google.crypto.tink.KeysetHandle;
import com.google.crypto.tink.RegistryConfiguration;
import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.TinkJsonProtoKeysetFormat;
import com.google.crypto.tink.TinkProtoKeysetFormat;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.DamagedFileException;
import dev.quoin.archiver.store.RefusedException;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The keys with which an archive is read: the newest, and those that it has replaced. Any thread. */
public final class PrivateKeys {

    /** Reads only files that are not encrypted. */
    public static final PrivateKeys NONE = new PrivateKeys(null);

    private static final int ENCRYPTED_KEY_BYTES_MAX = 1 << 12;
    private static final int BUFFER_BYTES = 1 << 16;

    private final @Nullable KeysetHandle keyset;

    private PrivateKeys(@Nullable KeysetHandle keyset) {
        this.keyset = keyset;
    }

    /** Takes the text of a file from {@code quoin archive keygen}. The message of a failure quotes none of it. */
    public static PrivateKeys parse(String text) throws RefusedException {
        try {
            Keysets.register();
            KeysetHandle keyset = TinkJsonProtoKeysetFormat.parseKeyset(
                    text, RegistryConfiguration.get(), InsecureSecretKeyAccess.get());
            var unused = keyset.getPrimitive(RegistryConfiguration.get(), HybridDecrypt.class);
            return new PrivateKeys(keyset);
        } catch (GeneralSecurityException | RuntimeException e) {
            throw new RefusedException(
                    text.contains("PublicKey")
                            ? "this is a public key; reading an archive takes the private one"
                            : "this is not a private key from 'quoin archive keygen'");
        }
    }

    /** These keys and a new one, whose public key {@link #publicText} gives. */
    public PrivateKeys withNewKey() {
        try {
            Keysets.register();
            return new PrivateKeys((keyset == null ? KeysetHandle.newBuilder() : KeysetHandle.newBuilder(keyset))
                    .addEntry(KeysetHandle.generateEntryFromParameters(Keysets.hybrid())
                            .withRandomId()
                            .makePrimary())
                    .build());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM cannot make a key", e);
        }
    }

    /** For {@link #parse}. It is secret. */
    public String privateText() {
        try {
            return TinkJsonProtoKeysetFormat.serializeKeyset(
                    keys(), RegistryConfiguration.get(), InsecureSecretKeyAccess.get());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a valid keyset can be written", e);
        }
    }

    /** For {@link PublicKey#parse}. */
    public String publicText() {
        try {
            return TinkJsonProtoKeysetFormat.serializeKeysetWithoutSecret(
                    keys().getPublicKeysetHandle(), RegistryConfiguration.get());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a hybrid keyset has public keys", e);
        }
    }

    private KeysetHandle keys() {
        if (keyset == null) {
            throw new IllegalStateException("there are no keys");
        }
        return keyset;
    }

    /** Oldest first. */
    public List<String> ids() {
        return IntStream.range(0, keyset == null ? 0 : keyset.size())
                .mapToObj(i -> Keysets.id(keys().getAt(i)))
                .toList();
    }

    /**
     * Writes the content of a base or segment, decrypted if its name says that it is encrypted.
     *
     * @throws RefusedException if its key is not among these
     */
    public void copy(ArchiveStore store, ArchiveFile file, OutputStream target) throws IOException {
        if (!file.key().isEmpty() && !ids().contains(file.key())) {
            throw new RefusedException("the archive is encrypted: " + file.name() + " needs the private key "
                    + file.key()
                    + (keyset == null ? ", and none was given" : ", but those given are " + String.join(", ", ids())));
        }
        try (InputStream stored = store.get(file.name())) {
            if (file.key().isEmpty()) {
                stored.transferTo(target);
            } else {
                decrypt(file, new Ciphertext(stored), target);
            }
        }
    }

    /** A failure of the store or the target is passed on; any other is damage. */
    private void decrypt(ArchiveFile file, Ciphertext ciphertext, OutputStream target) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        InputStream content = null;
        for (int read = 0; read >= 0; ) {
            target.write(buffer, 0, read);
            try {
                content = content == null ? open(file, ciphertext) : content;
                read = content.read(buffer);
            } catch (IOException | GeneralSecurityException e) {
                ciphertext.throwIfStoreFailed();
                throw new DamagedFileException(file, "it cannot be decrypted");
            }
        }
    }

    private InputStream open(ArchiveFile file, Ciphertext ciphertext) throws IOException, GeneralSecurityException {
        byte[] name = file.name().getBytes(UTF_8);
        int length = new DataInputStream(ciphertext).readInt();
        if (length < 0 || length > ENCRYPTED_KEY_BYTES_MAX) {
            throw new GeneralSecurityException("the length of the key is out of range");
        }
        byte[] own = keys().getPrimitive(RegistryConfiguration.get(), HybridDecrypt.class)
                .decrypt(ciphertext.readNBytes(length), name);
        return TinkProtoKeysetFormat.parseKeyset(own, InsecureSecretKeyAccess.get(), RegistryConfiguration.get())
                .getPrimitive(RegistryConfiguration.get(), StreamingAead.class)
                .newDecryptingStream(ciphertext, name);
    }
}
