package dev.quoin.operator.storage;

import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.common.file.AtomicFile;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Files below a directory. {@link Location} keeps keys from leaving it. */
final class VolumeStore implements ArchiveStore {
    /** The temporary files in use. A write takes the first free name, and so replaces what a killed operator left. */
    private static final Set<Path> WRITING = ConcurrentHashMap.newKeySet();

    private static final String PART = ".etcd-operator.part";

    private final Path root;

    VolumeStore(Path root) {
        this.root = root.toAbsolutePath();
    }

    @Override
    public void put(String key, InputStream content) throws IOException {
        Path file = root.resolve(key);
        Path directory = Files.createDirectories(Objects.requireNonNull(file.getParent()));
        Path part = directory.resolve(PART);
        for (int i = 2; !WRITING.add(part); i++) {
            part = directory.resolve(PART + i);
        }
        try {
            AtomicFile.write(
                    file,
                    part,
                    out -> content.transferTo(Channels.newOutputStream(out)),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----")));
        } finally {
            WRITING.remove(part);
        }
        for (Path above = directory; above != null && above.startsWith(root); above = above.getParent()) {
            AtomicFile.syncDirectory(above);
        }
        AtomicFile.syncDirectory(root.resolve(".."));
    }

    @Override
    public InputStream get(String key) throws IOException {
        // A file whose attributes cannot be read is not missing.
        if (Files.notExists(root.resolve(key)) || Files.isDirectory(root.resolve(key))) {
            throw new FileNotFoundException(key + " does not exist");
        }
        return Files.newInputStream(root.resolve(key));
    }

    @Override
    public void list(String prefix, Consumer<String> each) throws IOException {
        String folder = prefix.substring(0, prefix.lastIndexOf('/') + 1);
        if (!Files.notExists(root.resolve(folder)) && !Files.isRegularFile(root.resolve(folder))) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(root.resolve(folder))) {
                for (Path file : files) {
                    String key = folder + file.getFileName();
                    if (key.startsWith(prefix) && !Files.isDirectory(file)) {
                        each.accept(key);
                    }
                }
            }
        }
    }

    @Override
    public void delete(String key) throws IOException {
        Files.deleteIfExists(root.resolve(key));
    }
}
