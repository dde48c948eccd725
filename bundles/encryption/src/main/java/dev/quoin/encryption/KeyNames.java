package dev.quoin.encryption;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Remembers which keys the files need. The status asks every few seconds, and each opening of a locked file, such as a WAL segment,
 * keeps a descriptor until the lock is released. It holds at most the files of the last call. Thread-safe.
 */
final class KeyNames {

    private final Disk stored;
    private final Map<Path, Optional<String>> known = new HashMap<>();

    KeyNames(Disk stored) {
        this.stored = stored;
    }

    /** Returns each file's key, which is absent for clear text. It leaves out the files that are empty, damaged or gone. */
    synchronized List<Optional<String>> of(List<Path> files) throws IOException {
        known.keySet().retainAll(files.stream().map(KeyNames::normal).collect(Collectors.toCollection(HashSet::new)));
        List<Optional<String>> names = new ArrayList<>();
        for (Path file : files) {
            Path path = normal(file);
            if (known.containsKey(path) || read(path)) {
                names.add(known.get(path));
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
        } catch (NoSuchFileException | DamagedFileException e) {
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
