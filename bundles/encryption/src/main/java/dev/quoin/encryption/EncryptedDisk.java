package dev.quoin.encryption;

import dev.quoin.api.encryption.EncryptionKeys;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.forwarding.ForwardingDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** A disk that encrypts new files with the current key. A file that exists keeps its key, or stays in clear text. Thread-safe. */
public class EncryptedDisk extends ForwardingDisk {

    private final Disk next;
    private final EncryptionKeys keys;
    private final KeyNames keyNames;

    /** Wraps a disk. */
    public EncryptedDisk(Disk next, EncryptionKeys keys) {
        this.next = next;
        this.keys = keys;
        this.keyNames = new KeyNames(next);
    }

    @Override
    protected final Disk delegate() {
        return next;
    }

    final KeyNames keyNames() {
        return keyNames;
    }

    @Override
    public final DiskFile create(Path file) throws IOException {
        DiskFile created = next.create(file);
        try {
            return wrap(created, empty -> begin(empty, file));
        } catch (IOException e) {
            try {
                next.delete(file);
            } catch (IOException other) {
                e.addSuppressed(other);
            }
            throw e;
        } finally {
            keyNames.forget(file);
        }
    }

    @Override
    public final DiskFile open(Path file) throws IOException {
        return wrap(next.open(file), stored -> stored.size() == 0 ? begin(stored, file) : existing(stored, file, true));
    }

    @Override
    public final DiskFile openReadOnly(Path file) throws IOException {
        return wrap(next.openReadOnly(file), stored -> existing(stored, file, false));
    }

    @Override
    public final void rename(Path from, Path to) throws IOException {
        try {
            next.rename(from, to);
        } finally {
            keyNames.forget(to);
        }
    }

    @Override
    public final void link(Path file, Path second) throws IOException {
        try {
            next.link(file, second);
        } finally {
            keyNames.forget(second);
        }
    }

    private DiskFile begin(DiskFile empty, Path path) throws IOException {
        Optional<String> current = keys.current();
        if (current.isEmpty()) {
            return empty;
        }
        DataKey key = DataKey.random();
        Header.of(key, keys, current.get()).write(empty);
        return new EncryptedFile(empty, path, key, true);
    }

    private DiskFile existing(DiskFile stored, Path path, boolean writable) throws IOException {
        Header header;
        try {
            header = Header.read(stored, path);
        } catch (DamagedFileException e) {
            return new UnreadableFile(stored, path);
        }
        return header == null ? stored : new EncryptedFile(stored, path, header.unwrap(keys, path), writable);
    }

    @FunctionalInterface
    private interface Wrapping {
        DiskFile of(DiskFile stored) throws IOException;
    }

    private static DiskFile wrap(DiskFile stored, Wrapping wrapping) throws IOException {
        try {
            return wrapping.of(stored);
        } catch (IOException | RuntimeException e) {
            try (stored) {
                throw e;
            }
        }
    }
}
