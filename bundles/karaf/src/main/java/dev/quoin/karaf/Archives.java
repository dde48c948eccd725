package dev.quoin.karaf;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/** Quoin's KAR files: those that Karaf has installed, and those in the directories that it watches. */
final class Archives {
    private static final String SUFFIX = ".kar";
    private static final String REPOSITORIES = "features.cfg";

    /** A file in an archive's directory, which Karaf deletes with the archive. */
    private static final String SEEN = "quoin-seen";

    /**
     * An archive that {@code kar:list} shows.
     *
     * @param file the watched file of its name; null if it was installed by command, or the file has been deleted
     */
    record Archive(String name, Release release, @Nullable Path file) {}

    private final Path storage;
    private final List<Path> watched;
    private final @Nullable Object service;

    /** @param service Karaf's {@code KarService}, or null. It is called by reflection, because a Karaf may lack its package. */
    Archives(Path storage, List<Path> watched, @Nullable Object service) {
        this.storage = storage;
        this.watched = watched;
        this.service = service;
    }

    List<Archive> installed() throws IOException {
        List<Archive> found = new ArrayList<>();
        File[] directories = storage.toFile().listFiles();
        for (File directory : directories == null ? new File[0] : directories) {
            Path repositories = directory.toPath().resolve(REPOSITORIES);
            if (Files.isRegularFile(repositories)) {
                String name = directory.getName();
                Release.of(Files.readString(repositories))
                        .ifPresent(release -> found.add(new Archive(name, release, file(name))));
            }
        }
        return found;
    }

    private @Nullable Path file(String name) {
        return watched.stream()
                .map(directory -> directory.resolve(name + SUFFIX))
                .filter(Files::exists)
                .findFirst()
                .orElse(null);
    }

    /** Whether an archive of this release has been installed since {@link #markSeen}. */
    boolean hasNew(Release release) throws IOException {
        // Karaf writes the list anew, and leaves the mark, when it installs an archive over one of the same name.
        return marks(release).stream()
                .anyMatch(mark -> mark.toFile().lastModified()
                        < mark.resolveSibling(REPOSITORIES).toFile().lastModified());
    }

    void markSeen(Release release) throws IOException {
        for (Path mark : marks(release)) {
            Files.writeString(mark, release.version());
        }
    }

    private List<Path> marks(Release release) throws IOException {
        return installed().stream()
                .filter(archive -> archive.release().equals(release))
                .map(archive -> storage.resolve(archive.name()).resolve(SEEN))
                .toList();
    }

    /** The release in a file, which differs from the installed one if the file has been overwritten. */
    static Optional<Release> releaseIn(Path file) throws IOException {
        try (JarFile archive = new JarFile(file.toFile())) {
            Manifest manifest = archive.getManifest();
            return manifest == null
                    ? Optional.empty()
                    : Release.of(String.valueOf(manifest.getMainAttributes().getValue("Karaf-Feature-Repos")));
        }
    }

    /** Waits for a deployment, so the thread of Karaf's features service must not call it. */
    void install(Path file) throws ReflectiveOperationException {
        if (service != null) {
            service.getClass().getMethod("install", URI.class).invoke(service, file.toUri());
        }
    }

    /** Its repository must have been removed, or this would wait for a deployment. */
    void uninstall(Archive archive) throws ReflectiveOperationException {
        if (service != null) {
            service.getClass().getMethod("uninstall", String.class).invoke(service, archive.name());
        }
    }

    /**
     * Whether Karaf is uninstalling an archive. It does that as a user would trim the member, by first uninstalling the
     * feature {@code quoin} alone, and it sends no event of its own. Only the waiting call tells the two apart.
     */
    boolean isUninstalling() {
        if (service == null) {
            return false;
        }
        String type = service.getClass().getName();
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Arrays::stream)
                .anyMatch(frame -> frame.getClassName().equals(type)
                        && frame.getMethodName().equals("uninstall"));
    }
}
