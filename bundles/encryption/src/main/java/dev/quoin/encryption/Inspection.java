package dev.quoin.encryption;

import dev.quoin.api.encryption.EncryptionKeys;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.storage.DirectoryContents;
import dev.quoin.api.storage.DirectoryInspector;
import dev.quoin.api.storage.RefusedException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Finds out which keys a data directory needs: to refuse a start that lacks one, and for the status. Thread-safe. */
final class Inspection implements DirectoryInspector {

    private static final int NAMED_PATHS_MAX = 10;

    private final Disk stored;
    private final EncryptionKeys keys;
    private final KeyNames keyNames;

    Inspection(Disk stored, EncryptionKeys keys, KeyNames keyNames) {
        this.stored = stored;
        this.keys = keys;
        this.keyNames = keyNames;
    }

    /** Returns the headers of the encrypted stores and files. A damaged one is left to the member's repair. */
    static Map<Path, Header> headers(Disk stored, DirectoryContents contents) throws IOException {
        Map<Path, Header> headers = new LinkedHashMap<>();
        for (Path store : contents.stores()) {
            header(stored, store.resolve(EncryptedStores.KEY_FILE)).ifPresent(header -> headers.put(store, header));
        }
        for (Path file : contents.files()) {
            header(stored, file).ifPresent(header -> headers.put(file, header));
        }
        return headers;
    }

    private static Optional<Header> header(Disk stored, Path path) throws IOException {
        try (DiskFile file = stored.openReadOnly(path)) {
            return Optional.ofNullable(Header.read(file, path));
        } catch (NoSuchFileException | DamagedFileException e) {
            return Optional.empty();
        }
    }

    @Override
    public void check(DirectoryContents contents) throws IOException {
        Map<Path, Header> headers = headers(stored, contents);
        Optional<String> current;
        try {
            current = keys.current();
        } catch (IOException e) {
            NavigableSet<String> needed =
                    headers.values().stream().map(Header::keyName).collect(Collectors.toCollection(TreeSet::new));
            throw new RefusedException(
                    e.getMessage() + (needed.isEmpty() ? "" : ". The data directory needs " + named(needed)), e);
        }
        for (Map.Entry<Path, Header> file : headers.entrySet()) {
            file.getValue().unwrap(keys, file.getKey());
        }
        if (current.isPresent()) {
            Header.of(DataKey.random(), keys, current.get());
        }
    }

    /** Only clear text cannot wait. A rewrite for another key, or for none, is the operator's step, on one member at a time. */
    @Override
    public boolean needsRewrite(DirectoryContents contents) throws IOException {
        return keys.current().isPresent() && usedKeys(contents).containsValue(Optional.<String>empty());
    }

    /** Returns the key of each file and store, which is absent for clear text. */
    private Map<Path, Optional<String>> usedKeys(DirectoryContents contents) throws IOException {
        Map<Path, Optional<String>> used = keyNames.of(contents.files());
        for (Path store : contents.stores()) {
            if (!stored.list(store).isEmpty()) {
                Optional<Header> header = header(stored, store.resolve(EncryptedStores.KEY_FILE));
                used.put(store, header.map(Header::keyName));
            }
        }
        return used;
    }

    @Override
    public List<String> status(DirectoryContents contents) throws IOException {
        Optional<String> current = keys.current();
        Map<Path, Optional<String>> used = usedKeys(contents);
        NavigableSet<String> needed = used.values().stream()
                .filter(key -> !key.equals(KeyNames.UNKNOWN))
                .flatMap(Optional::stream)
                .collect(Collectors.toCollection(TreeSet::new));
        List<String> left = leftToRewrite(current, used, needed);
        List<String> sentences = new ArrayList<>();
        if (!left.isEmpty()) {
            sentences.add(current.map(name -> "new files use the key " + name).orElse("it is off for new files")
                    + ", but " + String.join(", and ", left) + "; run quoin rewrite");
        } else if (contents.setAside().isEmpty()) {
            sentences.add(current.map(name -> "all files use the key " + name + ", and none needs another key")
                    .orElse("it is off, and no file needs a key"));
        } else {
            sentences.add(current.map(name -> "the files that the member uses have the key " + name)
                            .orElse("it is off for the files that the member uses")
                    + ", but there are others");
        }
        sentences.addAll(aboutOthers(contents.setAside()));
        if (keys instanceof KeyFile file) {
            sentences.addAll(file.warnings(needed));
        }
        return sentences.stream().map(sentence -> "encryption: " + sentence).toList();
    }

    private static List<String> leftToRewrite(
            Optional<String> current, Map<Path, Optional<String>> used, NavigableSet<String> needed) {
        List<String> left = new ArrayList<>();
        if (current.isPresent()) {
            firstWith(Optional.empty(), used)
                    .ifPresent(file -> left.add("some files are still in clear text, such as " + file.getFileName()));
        }
        NavigableSet<String> old = new TreeSet<>(needed);
        current.ifPresent(old::remove);
        if (!old.isEmpty()) {
            left.add("some files still need " + named(old));
        }
        firstWith(KeyNames.UNKNOWN, used)
                .ifPresent(file -> left.add("the key of " + file.getFileName() + " is unknown, because it is damaged"));
        return left;
    }

    private static Optional<Path> firstWith(Optional<String> key, Map<Path, Optional<String>> used) {
        return used.keySet().stream().filter(file -> key.equals(used.get(file))).findFirst();
    }

    /** The key file may be among the files that the member does not know, and must not be named with those that can go. */
    private List<String> aboutOthers(List<Path> others) {
        List<String> sentences = new ArrayList<>();
        List<String> names = new ArrayList<>();
        for (Path other : others) {
            if (keys instanceof KeyFile file && file.liesIn(other)) {
                sentences.add("the key file " + file.name() + " is beside the data that it protects;"
                        + " move it to another volume");
            } else {
                names.add(other.toAbsolutePath().normalize().toString());
            }
        }
        if (!names.isEmpty()) {
            int shown = Math.min(names.size(), NAMED_PATHS_MAX);
            sentences.add("no rewrite covers " + String.join(", ", names.subList(0, shown))
                    + (shown < names.size() ? " and " + (names.size() - shown) + " more" : "")
                    + ", which may be in clear text or need another key;"
                    + " delete what you no longer need, and move the rest to another volume");
        }
        return sentences;
    }

    private static String named(NavigableSet<String> names) {
        return (names.size() == 1 ? "the key " : "the keys ") + String.join(", ", names);
    }
}
