package dev.quoin.server.providers;

import dev.quoin.api.storage.DirectoryContents;
import dev.quoin.api.storage.DirectoryInspector;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.providers.FileRole.Place;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Walks a data directory and its WAL directory for a {@link DirectoryInspector}. Whatever has content and no known {@link FileRole} is
 * reported as set aside, so that no statement about all files overlooks it. It lists past the {@code Disk}, whose paths are the file
 * system's.
 */
public final class DirectoryListing {

    /** The real path of each of the member's directories. One may lie in another, or be the same. */
    private final Map<Place, Path> places = new EnumMap<>(Place.class);

    private final Set<Path> visited = new HashSet<>();
    private final Map<FileRole, List<Path>> found = new EnumMap<>(FileRole.class);

    private DirectoryListing() {}

    /** Returns all that a directory holds, including the files that are being prepared or received. It need not exist. */
    public static DirectoryContents forStatus(DataDirectory directory) throws IOException {
        DirectoryListing all = walk(directory);
        return new DirectoryContents(
                all.with(FileRole.DATA, FileRole.SMALL, FileRole.RECEIVED, FileRole.UNFINISHED),
                all.with(FileRole.STORE),
                all.with(FileRole.UNKNOWN));
    }

    /** Returns the same without the unfinished files, which a start never reads. */
    public static DirectoryContents of(DataDirectory directory) throws IOException {
        DirectoryListing all = walk(directory);
        return new DirectoryContents(
                all.with(FileRole.DATA, FileRole.SMALL, FileRole.RECEIVED),
                all.with(FileRole.STORE),
                all.with(FileRole.UNKNOWN));
    }

    /**
     * Returns the store, WAL segments, snapshots and checkpoints. While there are several stores it returns none, because one of them
     * may be half created or half deleted.
     */
    public static DirectoryContents replacedByRewrite(DataDirectory directory) throws IOException {
        DirectoryListing all = walk(directory);
        List<Path> stores = all.with(FileRole.STORE);
        return new DirectoryContents(all.with(FileRole.DATA), stores.size() == 1 ? stores : List.of(), List.of());
    }

    private List<Path> with(FileRole... roles) {
        return Stream.of(roles)
                .flatMap(role -> found.getOrDefault(role, List.of()).stream())
                .toList();
    }

    private static DirectoryListing walk(DataDirectory directory) throws IOException {
        DirectoryListing listing = new DirectoryListing();
        Map<Place, Path> given = new EnumMap<>(Map.of(
                Place.WAL, directory.wal(),
                Place.BACKEND, directory.backend(),
                Place.SNAP, directory.snap(),
                Place.MEMBER, directory.root().resolve(DataDirectory.MEMBER),
                Place.ROOT, directory.root()));
        for (Map.Entry<Place, Path> place : given.entrySet()) {
            if (Files.isDirectory(place.getValue())) {
                listing.places.put(place.getKey(), place.getValue().toRealPath());
            }
        }
        for (Place place : listing.places.keySet()) {
            listing.visit(given.getOrDefault(place, directory.root()));
        }
        return listing;
    }

    private void visit(Path directory) throws IOException {
        Path real = directory.toRealPath();
        if (!visited.add(real)) {
            return;
        }
        List<Place> here = places.keySet().stream()
                .filter(place -> real.equals(places.get(place)))
                .toList();
        for (String name : new TreeSet<>(ProviderFiles.names(directory))) {
            try {
                sort(directory.resolve(name), FileRole.of(here, name));
            } catch (NoSuchFileException deleted) {
                // The member deletes files while it runs.
            } catch (IOException | UncheckedIOException e) {
                // Only root can read a file system's own directory, and it is empty unless fsck has found damage.
                if (!(e instanceof AccessDeniedException && name.equals("lost+found"))) {
                    add(FileRole.UNKNOWN, directory.resolve(name));
                }
            }
        }
    }

    private void sort(Path path, FileRole role) throws IOException {
        if (role == FileRole.NO_DATA) {
            // The keys of self-signed certificates from before the member was encrypted.
            if (path.endsWith("fixtures")) {
                Stream.of("client/key.pem", "peer/key.pem")
                        .map(path::resolve)
                        .filter(Files::exists)
                        .forEach(key -> add(FileRole.UNKNOWN, key));
            }
            return;
        }
        if (!Files.isDirectory(path)) {
            if (role != FileRole.UNKNOWN && role != FileRole.STORE && Files.isRegularFile(path)) {
                add(role, path);
            } else if (hasContent(path)) {
                add(FileRole.UNKNOWN, path);
            }
        } else if (role == FileRole.STORE) {
            add(role, path);
        } else if (role == FileRole.RECEIVED || role == FileRole.UNFINISHED) {
            // The files of another member's store.
            for (String name : new TreeSet<>(ProviderFiles.names(path))) {
                add(FileRole.UNFINISHED, path.resolve(name));
            }
        } else {
            sortDirectory(path);
        }
    }

    private void sortDirectory(Path path) throws IOException {
        Path real = path.toRealPath();
        if (places.containsValue(real)) {
            return;
        }
        if (!Files.isSymbolicLink(path) && places.values().stream().anyMatch(place -> place.startsWith(real))) {
            visit(path);
        } else if (hasContent(path)) {
            add(FileRole.UNKNOWN, path);
        }
    }

    /** An empty file, an empty directory and a socket have none. A link is not followed, and may lead to some. */
    private static boolean hasContent(Path path) throws IOException {
        BasicFileAttributes attributes =
                Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        if (!attributes.isDirectory()) {
            return attributes.isSymbolicLink() || attributes.size() > 0;
        }
        try (Stream<Path> entries = Files.list(path)) {
            return entries.findAny().isPresent();
        }
    }

    private void add(FileRole role, Path path) {
        found.computeIfAbsent(role, unused -> new ArrayList<>()).add(path);
    }
}
