package dev.quoin.operator.storage;

import dev.quoin.gocompat.file.AtomicFile;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Files below a directory. {@link Location} keeps keys from leaving it. */
final class VolumeStore implements BackupStore {
    /** Guards the temporary file, which has one name so that the next backup replaces what a killed operator left. */
    private static final Object WRITING = new Object();

    private static final String PART = ".etcd-operator.part";

    private final Path root;

    VolumeStore(Path root) {
        this.root = root.toAbsolutePath();
    }

    @Override
    public void put(String key, InputStream content, long size) throws IOException {
        Path file = root.resolve(key);
        Path directory = Files.createDirectories(Objects.requireNonNull(file.getParent()));
        synchronized (WRITING) {
            AtomicFile.write(
                    file,
                    directory.resolve(PART),
                    out -> content.transferTo(Channels.newOutputStream(out)),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----")));
        }
        for (Path above = directory; above != null && above.startsWith(root); above = above.getParent()) {
            AtomicFile.syncDirectory(above);
        }
        AtomicFile.syncDirectory(root.resolve(".."));
    }

    @Override
    public InputStream get(String key) throws IOException {
        if (!Files.isRegularFile(root.resolve(key))) {
            throw new FileNotFoundException(key + " does not exist");
        }
        return Files.newInputStream(root.resolve(key));
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        String folder = prefix.substring(0, prefix.lastIndexOf('/') + 1);
        List<String> keys = new ArrayList<>();
        if (Files.isDirectory(root.resolve(folder))) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(root.resolve(folder))) {
                for (Path file : files) {
                    String key = folder + file.getFileName();
                    if (key.startsWith(prefix) && Files.isRegularFile(file)) {
                        BackupStore.collect(keys, key);
                    }
                }
            }
        }
        return keys;
    }

    @Override
    public void delete(String key) throws IOException {
        Files.deleteIfExists(root.resolve(key));
    }
}
