package dev.quoin.operations.work;

import dev.quoin.api.operations.OperationException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;

/**
 * The directory of updated jars, which take precedence over the distribution's. Each has the file name of the jar that
 * it overrides, including the version, so that it no longer applies after an upgrade of the distribution.
 */
public final class Overrides {
    private static final String STAGED = ".new";

    private final @Nullable Path directory;

    /** @param directory null in a container, which persists updates itself */
    public Overrides(@Nullable Path directory) {
        this.directory = directory;
    }

    /** A bundle's override jar, if there is one. */
    public Optional<Path> of(Bundle bundle) {
        Path place = place(bundle);
        return place != null && Files.exists(place) ? Optional.of(place) : Optional.empty();
    }

    /** The path of a bundle's override jar, whether or not it exists; null in a container. */
    public @Nullable Path place(Bundle bundle) {
        if (directory == null) {
            return null;
        }
        String location = bundle.getLocation();
        return directory.resolve(location.substring(location.lastIndexOf('/') + 1));
    }

    /** Copies a jar into the directory under a temporary name, and syncs it. It has no effect until {@link #keep}. */
    public Path stage(Bundle bundle, Path jar) throws OperationException {
        Path place = place(bundle);
        if (place == null || directory == null) {
            return jar;
        }
        Path staged = place.resolveSibling(place.getFileName() + STAGED);
        try {
            Files.createDirectories(directory);
            Files.copy(jar, staged, StandardCopyOption.REPLACE_EXISTING);
            AddedBundles.sync(staged);
            return staged;
        } catch (IOException e) {
            throw new OperationException(
                    "cannot copy " + jar + " to " + directory + ": " + e, "Check free space and write permission.", e);
        }
    }

    /** Renames a staged jar into place, so that later starts use it. */
    public void keep(Bundle bundle, Path staged) throws OperationException {
        Path place = place(bundle);
        if (place == null || staged.equals(place)) {
            return;
        }
        try {
            Files.move(staged, place, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            sync();
        } catch (IOException e) {
            throw new OperationException(
                    "the update is active but will not survive a restart: cannot write " + place + ": " + e,
                    "Fix the disk problem and repeat the update.",
                    e);
        }
    }

    /** Deletes a staged jar after a failed update. */
    public void discard(Bundle bundle, Path staged) {
        Path place = place(bundle);
        if (place == null || !Objects.equals(staged.getParent(), directory)) {
            return;
        }
        try {
            Files.deleteIfExists(staged);
        } catch (IOException e) {
            // Harmless: the launcher ignores .new files, and the next update overwrites this one.
            return;
        }
    }

    /** Deletes a bundle's override jar, so that later starts use the distribution's. */
    public void remove(Bundle bundle) throws OperationException {
        Path place = place(bundle);
        if (place == null) {
            return;
        }
        try {
            Files.deleteIfExists(place);
            sync();
        } catch (IOException e) {
            throw new OperationException("cannot remove " + place + ": " + e, "Remove it manually.", e);
        }
    }

    private void sync() throws IOException {
        if (directory != null && Files.isDirectory(directory)) {
            AddedBundles.sync(directory);
        }
    }
}
