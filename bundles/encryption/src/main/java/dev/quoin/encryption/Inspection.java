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
        NavigableSet<String> needed =
                used.values().stream().flatMap(Optional::stream).collect(Collectors.toCollection(TreeSet::new));
        List<String> sentences = new ArrayList<>();
        Optional<Path> clear = used.entrySet().stream()
                .filter(file -> file.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .findFirst();
        sentences.add(summary(current, needed, clear));
        if (!contents.setAside().isEmpty()) {
            sentences.add("these copies are never rewritten, and may be in clear text or need an older key: "
                    + contents.setAside().stream()
                            .map(path -> String.valueOf(path.getFileName()))
                            .collect(Collectors.joining(", ")));
        }
        if (keys instanceof KeyFile file) {
            sentences.addAll(file.warnings(needed));
        }
        return sentences.stream().map(sentence -> "encryption: " + sentence).toList();
    }

    /** It names one file in clear text, because that may be a user's own, which no rewrite replaces. */
    private static String summary(Optional<String> current, NavigableSet<String> needed, Optional<Path> clear) {
        NavigableSet<String> old = new TreeSet<>(needed);
        current.ifPresent(old::remove);
        List<String> left = new ArrayList<>();
        if (clear.isPresent() && current.isPresent()) {
            left.add(
                    "some files are still in clear text, such as " + clear.get().getFileName());
        }
        if (!old.isEmpty()) {
            left.add("some files still need " + named(old));
        }
        if (left.isEmpty()) {
            return current.map(name -> "all files use the key " + name + ", and none needs another key")
                    .orElse("it is off, and no file needs a key");
        }
        return current.map(name -> "new files use the key " + name).orElse("it is off for new files") + ", but "
                + String.join(", and ", left) + "; run quoin rewrite";
    }

    private static String named(NavigableSet<String> names) {
        return (names.size() == 1 ? "the key " : "the keys ") + String.join(", ", names);
    }
}
