package dev.quoin.archiver.store;

import dev.quoin.api.encryption.EncryptionKeys;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.env.FileStart;
import dev.quoin.api.forwarding.ForwardingDiskFile;
import dev.quoin.api.storage.Stores;
import dev.quoin.backend.engine.DirectStores;
import dev.quoin.encryption.EncryptedDisk;
import dev.quoin.encryption.EncryptedStores;
import dev.quoin.encryption.KeyFile;
import dev.quoin.env.LocalDisk;
import java.io.BufferedOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/**
 * Holds a cluster's data in the temporary files of a tool or of the operator. The files are encrypted as a member's are, with a
 * random key that only this process has, so nobody can read them after it has ended. Any thread.
 *
 * <p>A tool cannot tell whether the cluster is encrypted, so it always writes its temporary files here.
 */
public final class TemporaryDisk {
    private static final int KEY_BYTES = 32;
    private static final int BUFFER_BYTES = 128 << 10;
    private static final Disk LOCAL = new LocalDisk();
    private static final EncryptionKeys KEYS = ProcessKey.random();

    /** Encrypts the files that it creates. It also reads files in clear text. */
    public static final Disk DISK = new EncryptedDisk(LOCAL, KEYS);

    private record ProcessKey(SecretKey secret) implements EncryptionKeys {
        static ProcessKey random() {
            byte[] bytes = new byte[KEY_BYTES];
            new SecureRandom().nextBytes(bytes);
            return new ProcessKey(new SecretKeySpec(bytes, "AES"));
        }

        @Override
        public Optional<String> current() {
            return Optional.of("temporary");
        }

        @Override
        public Optional<SecretKey> key(String name) {
            return current().filter(name::equals).map(same -> secret);
        }
    }

    private TemporaryDisk() {}

    /** Encrypts the records of new stores, whose engines write past {@link #DISK}. */
    public static Stores stores() {
        return new EncryptedStores(new DirectStores(), LOCAL, KEYS);
    }

    /** Creates a file that only its owner can read, in place of any that has the name. */
    public static OutputStream newOutputStream(Path path) throws IOException {
        return newOutputStream(DISK, path);
    }

    /** Does the same with the current key of a member's key file, for a file that another process reads. */
    public static OutputStream newOutputStream(Path path, String keyFile) throws IOException {
        return newOutputStream(new EncryptedDisk(LOCAL, new KeyFile(Map.of("encryption-key-file", keyFile))), path);
    }

    private static OutputStream newOutputStream(Disk disk, Path path) throws IOException {
        Files.deleteIfExists(path);
        DiskFile file = disk.create(path);
        return new BufferedOutputStream(Channels.newOutputStream(ForwardingDiskFile.appenderOf(file)), BUFFER_BYTES) {
            @Override
            public void close() throws IOException {
                try (file) {
                    super.close();
                }
            }
        };
    }

    public static InputStream newInputStream(Path path) throws IOException {
        DiskFile file = DISK.openReadOnly(path);
        return new FilterInputStream(Channels.newInputStream(new FileStart(file))) {
            @Override
            public void close() throws IOException {
                file.close();
            }
        };
    }

    /** Returns the length of a file's content, which is less than that of the file. */
    public static long size(Path path) throws IOException {
        try (DiskFile file = DISK.openReadOnly(path)) {
            return file.size();
        }
    }
}
