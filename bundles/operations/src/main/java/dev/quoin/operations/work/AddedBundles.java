package dev.quoin.operations.work;

import dev.quoin.api.operations.OperationException;
import dev.quoin.os.FailureText;
import dev.quoin.os.FileOperations;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;

/**
 * The directory from which the launcher repeats installs and uninstalls at each start. It holds the jars that were
 * installed, and for each uninstalled bundle of the distribution an empty file {@code <its jar>.uninstalled}.
 */
public final class AddedBundles {
    private static final String UNINSTALLED = ".uninstalled";

    private final @Nullable Path directory;

    /** Null in a container, which persists bundles itself. */
    public AddedBundles(@Nullable Path directory) {
        this.directory = directory;
    }

    /** Whether a bundle was installed from this directory. */
    public boolean contains(Bundle bundle) {
        return directory != null
                && bundle.getLocation()
                        .startsWith(directory.resolve("x").toUri().toString().replaceFirst("x/?$", ""));
    }

    /** The permanent location of a new bundle's jar. */
    Path place(CandidateJar jar) {
        return directory == null ? jar.file().toAbsolutePath() : directory.resolve(jar.name() + ".jar");
    }

    /** Returns where the jar of an added bundle is kept. It must not be called in a container. */
    public Path place(String bundle) {
        return Objects.requireNonNull(directory).resolve(bundle + ".jar");
    }

    /** Returns the member's data directory. It must not be called in a container. */
    public Path dataDirectory() {
        return Objects.requireNonNull(Objects.requireNonNull(directory).getParent());
    }

    /** Copies a jar to its place, durably and atomically. */
    void keep(CandidateJar jar) throws OperationException {
        if (directory == null) {
            return;
        }
        Path staged = directory.resolve(jar.name() + ".new");
        try {
            Files.createDirectories(directory);
            Files.copy(jar.file(), staged, StandardCopyOption.REPLACE_EXISTING);
            FileOperations.syncFile(staged);
            FileOperations.rename(staged, place(jar));
            FileOperations.syncDirectory(directory);
            FileOperations.syncDirectory(directory.resolve(".."));
        } catch (IOException e) {
            throw new OperationException(
                    "cannot copy " + jar.file() + " to " + directory + ": " + FailureText.of(e),
                    "Check free space and write permission.",
                    e);
        }
    }

    /** Keeps a bundle from being installed at the next start. */
    void remove(Bundle bundle) throws OperationException {
        if (directory == null) {
            return;
        }
        String location = bundle.getLocation();
        try {
            Files.createDirectories(directory);
            if (contains(bundle)) {
                Files.deleteIfExists(Path.of(URI.create(location)));
            } else {
                Files.writeString(
                        directory.resolve(location.substring(location.lastIndexOf('/') + 1) + UNINSTALLED), "");
            }
            FileOperations.syncDirectory(directory);
        } catch (IOException e) {
            throw new OperationException(
                    "cannot write to " + directory + ": " + FailureText.of(e, directory),
                    "Check free space and write permission.",
                    e);
        }
    }

    /** Whether the launcher, and not a container, starts the bundles. */
    public boolean isUsed() {
        return directory != null;
    }
}
