package dev.quoin.operations.work;

import dev.quoin.api.operations.OperationException;
import dev.quoin.os.FailureText;
import dev.quoin.os.FileOperations;
import dev.quoin.settings.update.UpdateNames;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;

/**
 * The directory of updated jars, which the launcher prefers to the original ones. The update of a jar of the distribution
 * has that jar's hash in its {@linkplain UpdateNames name}, so it no longer applies after an upgrade of the distribution. The update of
 * a jar that was added by command has that jar's name.
 *
 * <p>The directory is in the data directory, because a distribution's jars are shared between members and loaded in
 * place.
 */
public final class Overrides {
    private static final String STAGED = ".new";

    private final @Nullable Path directory;
    private final AddedBundles added;

    /** By location. An entry stays, because the bundle still runs the jar that was hashed when an upgrade replaces the file. */
    private final Map<String, String> updateNames = new ConcurrentHashMap<>();

    /** @param directory null in a container, which persists updates itself */
    public Overrides(@Nullable Path directory, AddedBundles added) {
        this.directory = directory;
        this.added = added;
    }

    /** A bundle's override jar, if there is one. */
    public Optional<Path> of(Bundle bundle) {
        if (directory == null || !Files.isDirectory(directory)) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(place(bundle)).filter(Files::exists);
        } catch (OperationException originalIsGone) {
            return Optional.empty();
        }
    }

    /** The path of a bundle's override jar, whether or not it exists; null in a container. */
    public @Nullable Path place(Bundle bundle) throws OperationException {
        if (directory == null) {
            return null;
        }
        String location = bundle.getLocation().replaceFirst("^reference:", "");
        String name = location.substring(location.lastIndexOf('/') + 1);
        if (added.contains(bundle) || !location.startsWith("file:")) {
            return directory.resolve(name);
        }
        return directory.resolve(updateName(location));
    }

    /** Returns the path of an added bundle's override jar. It must not be called in a container. */
    public Path placeOfAdded(String bundle) {
        return Objects.requireNonNull(directory).resolve(bundle + ".jar");
    }

    private String updateName(String location) throws OperationException {
        String name = updateNames.get(location);
        if (name == null) {
            Path jar = Path.of(URI.create(location));
            try {
                name = UpdateNames.of(jar);
            } catch (IOException e) {
                throw new OperationException(
                        "cannot read " + jar + ": " + FailureText.of(e, jar),
                        "If the distribution was replaced, restart the member.",
                        e);
            }
            updateNames.put(location, name);
        }
        return name;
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
            FileOperations.syncFile(staged);
            return staged;
        } catch (IOException e) {
            throw new OperationException(
                    "cannot copy " + jar + " to " + directory + ": " + FailureText.of(e),
                    "Check free space and write permission.",
                    e);
        }
    }

    /** Renames a staged jar into place, so that later starts use it. */
    public void keep(Bundle bundle, Path staged) throws OperationException {
        Path place = place(bundle);
        if (place == null || staged.equals(place)) {
            return;
        }
        try {
            FileOperations.rename(staged, place);
            sync();
        } catch (IOException e) {
            throw new OperationException(
                    "the update is active but will not survive a restart: cannot write " + place + ": "
                            + FailureText.of(e, place),
                    "Fix the disk problem and repeat the update.",
                    e);
        }
    }

    /** Deletes a staged jar after a failed update. */
    public void discard(Path staged) {
        if (directory == null || !directory.equals(staged.getParent())) {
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
            throw new OperationException(
                    "cannot remove " + place + ": " + FailureText.of(e, place), "Remove it manually.", e);
        }
    }

    private void sync() throws IOException {
        if (directory != null && Files.isDirectory(directory)) {
            FileOperations.syncDirectory(directory);
        }
    }
}
