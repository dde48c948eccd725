package dev.quoin.encryption;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers which keys the files need. The status asks every few seconds, and each opening of a locked file, such as a WAL segment,
 * keeps a descriptor until the lock is released. It holds only files that existed at the last call. Thread-safe.
 */
final class KeyNames {

    /** Stands for the key of a file whose header is damaged. No key has this name. */
    static final Optional<String> UNKNOWN = Optional.of("");

    private final Disk stored;
    private final Map<Path, Optional<String>> known = new HashMap<>();

    KeyNames(Disk stored) {
        this.stored = stored;
    }

    /** Returns each file's key, which is absent for clear text. It leaves out the files that are empty or gone. */
    synchronized Map<Path, Optional<String>> of(List<Path> files) throws IOException {
        known.keySet().removeIf(file -> !stored.exists(file));
        Map<Path, Optional<String>> names = new LinkedHashMap<>();
        for (Path file : files) {
            Path path = normal(file);
            try {
                if (known.containsKey(path) || read(path)) {
                    names.put(file, known.get(path));
                }
            } catch (DamagedFileException e) {
                names.put(file, UNKNOWN);
            }
        }
        return names;
    }

    private boolean read(Path path) throws IOException {
        try (DiskFile file = stored.openReadOnly(path)) {
            if (file.size() == 0) {
                return false;
            }
            known.put(path, Optional.ofNullable(Header.read(file, path)).map(Header::keyName));
            return true;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** Must be called after a path has got another file or directory. */
    synchronized void forget(Path replaced) {
        Path path = normal(replaced);
        known.keySet().removeIf(file -> file.startsWith(path));
    }

    private static Path normal(Path path) {
        return path.toAbsolutePath().normalize();
    }
}
