package dev.quoin.ctl.archive;

import dev.quoin.archiver.encryption.PrivateKeys;
import dev.quoin.archiver.encryption.PublicKey;
import dev.quoin.archiver.store.RefusedException;
import dev.quoin.os.FailureText;
import dev.quoin.os.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the files of {@code quoin archive keygen}. */
final class KeyFiles {

    private static final int BYTES_MAX = 1 << 20;

    private KeyFiles() {}

    static PublicKey publicKey(Path file) throws IOException {
        try {
            return PublicKey.parse(read(file));
        } catch (RefusedException e) {
            throw new IOException("--public-key=" + file + ": " + e.getMessage(), e);
        }
    }

    static PrivateKeys privateKeys(Path file) throws IOException {
        try {
            return PrivateKeys.parse(read(file));
        } catch (RefusedException e) {
            throw new IOException("--private-key=" + file + ": " + e.getMessage(), e);
        }
    }

    private static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return Text.decode(in.readNBytes(BYTES_MAX));
        } catch (IOException e) {
            throw new IOException("cannot read the key file " + file + ": " + FailureText.of(e, file), e);
        }
    }
}
