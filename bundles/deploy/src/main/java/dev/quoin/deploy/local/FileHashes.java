package dev.quoin.deploy.local;

import dev.quoin.deploy.format.Sha256;
import dev.quoin.os.FileIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Remembers the hashes of files for as long as their identity, size and time stay the same. Thread-safe. */
final class FileHashes {
    private static final int ENTRIES_MAX = 4096;

    private record Version(Path file, @Nullable Object identity, long size, FileTime modified) {}

    private final Map<Version, String> hashes = new ConcurrentHashMap<>();

    String of(Path file) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        Version version =
                new Version(file, FileIdentity.of(attributes), attributes.size(), attributes.lastModifiedTime());
        String hash = hashes.get(version);
        if (hash == null) {
            hash = Sha256.of(file);
            if (hashes.size() >= ENTRIES_MAX) {
                hashes.clear();
            }
            hashes.put(version, hash);
        }
        return hash;
    }
}
