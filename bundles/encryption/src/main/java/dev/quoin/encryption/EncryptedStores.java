package dev.quoin.encryption;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.api.encryption.EncryptionKeys;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.storage.Stores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Encrypts empty stores with the current key. Any other keeps its key, or stays in clear text. Thread-safe. */
public final class EncryptedStores implements Stores {

    /** The file in an encrypted store's directory that holds its {@link Header}. */
    static final String KEY_FILE = "encryption.key";

    private static final String NEW_KEY_FILE = KEY_FILE + ".tmp";

    /** The engine that is known to write no file. Another one may have files although it is not durable. */
    private static final String IN_MEMORY = "memory";

    private final Stores next;
    private final Disk stored;
    private final EncryptionKeys keys;

    /**
     * Wraps the next provider.
     *
     * @param stored the disk that the {@link EncryptedDisk} wraps
     */
    public EncryptedStores(Stores next, Disk stored, EncryptionKeys keys) {
        this.next = next;
        this.stored = stored;
        this.keys = keys;
    }

    @Override
    public Backend open(BackendFactory engine, Path directory) throws BackendException {
        // An engine works on an interrupted thread, but a disk does not.
        boolean interrupted = Thread.interrupted();
        try {
            return openStore(engine, directory);
        } catch (BackendException e) {
            throw e;
        } catch (DamagedFileException e) {
            throw new DamagedStoreException(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw new BackendException("cannot open the store " + directory + ": " + e.getMessage(), e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** A new store gets its header after the engine's files, because an engine may refuse a directory that has only foreign ones. */
    private Backend openStore(BackendFactory engine, Path directory) throws IOException {
        Header header = header(directory);
        if (header != null) {
            DataKey key = header.unwrap(keys, directory);
            return new EncryptedStore(next.open(engine, directory), key);
        }
        Optional<String> current = keys.current();
        Backend store = next.open(engine, directory);
        try {
            if (current.isEmpty() || engine.name().equals(IN_MEMORY) || !isEmpty(store)) {
                return store;
            }
            DataKey key = DataKey.random();
            if (engine.durable()) {
                write(Header.of(key, keys, current.get()), directory);
            }
            return new EncryptedStore(store, key);
        } catch (IOException | RuntimeException e) {
            try (store) {
                throw e;
            }
        }
    }

    private static boolean isEmpty(Backend store) throws BackendException {
        try (BackendSnapshot state = store.snapshot()) {
            for (Bucket bucket : Bucket.values()) {
                try (BackendSnapshot.Lengths records = state.lengths(bucket)) {
                    if (records.next()) {
                        return false;
                    }
                }
            }
            return true;
        }
    }

    private void write(Header header, Path directory) throws IOException {
        Path unfinished = directory.resolve(NEW_KEY_FILE);
        stored.createDirectories(directory);
        stored.delete(unfinished);
        try (DiskFile file = stored.create(unfinished)) {
            header.write(file);
            file.sync();
        }
        stored.rename(unfinished, directory.resolve(KEY_FILE));
        stored.syncDirectory(directory);
    }

    /** Returns the header of a store, or null if it is not encrypted. */
    private @Nullable Header header(Path directory) throws IOException {
        Path path = directory.resolve(KEY_FILE);
        if (!stored.exists(path)) {
            return null;
        }
        try (DiskFile file = stored.openReadOnly(path)) {
            Header header = Header.read(file, path);
            if (header == null) {
                throw new DamagedFileException(path, 0);
            }
            return header;
        }
    }
}
