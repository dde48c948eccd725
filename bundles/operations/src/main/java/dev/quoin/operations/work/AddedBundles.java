package dev.quoin.operations.work;

import dev.quoin.api.operations.OperationException;
import dev.quoin.common.datadir.DataLayout;
import dev.quoin.common.file.FileChange;
import dev.quoin.os.FailureText;
import dev.quoin.os.FileOperations;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;

/**
 * The directory from which the launcher repeats installs and uninstalls at each start. It holds the jars that were
 * installed, and for each uninstalled bundle of the distribution an empty file {@code <its jar>.uninstalled}. Each
 * command's files change in one {@link FileChange}.
 */
public final class AddedBundles {
    private static final String UNINSTALLED = ".uninstalled";
    private static final String STAGED = ".new";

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

    /** Copies the jars to their places durably, all or none. */
    void keep(List<CandidateJar> jars) throws OperationException {
        if (directory == null) {
            return;
        }
        try {
            FileChange change = beginChange(directory);
            for (CandidateJar jar : jars) {
                Path staged = directory.resolve(jar.name() + STAGED);
                Files.copy(jar.file(), staged, StandardCopyOption.REPLACE_EXISTING);
                FileOperations.syncFile(staged);
                change.rename(staged, place(jar));
            }
            change.commit();
        } catch (IOException e) {
            throw new OperationException(
                    "cannot copy the jars to " + directory + ": " + FailureText.of(e),
                    "Check free space and write permission.",
                    e);
        }
    }

    /** Takes back the jar of a bundle whose install has failed, if it was kept. */
    void discard(Bundle bundle) throws OperationException {
        remove(bundle, List.of());
    }

    /**
     * Keeps a bundle from being installed at the next start, and the member from waiting for it then.
     *
     * @param update the place of the bundle's updated jar; null in a container
     */
    void uninstall(Bundle bundle, @Nullable Path update) throws OperationException {
        if (update != null) {
            Path snap = dataDirectory().resolve(DataLayout.MEMBER).resolve(DataLayout.SNAP);
            remove(bundle, List.of(update, snap.resolve(bundle.getSymbolicName() + DataLayout.REQUIRED_SUFFIX)));
        }
    }

    private void remove(Bundle bundle, List<Path> otherFiles) throws OperationException {
        if (directory == null) {
            return;
        }
        String location = bundle.getLocation();
        try {
            FileChange change = beginChange(directory);
            if (contains(bundle)) {
                change.delete(Path.of(URI.create(location)));
            } else {
                Path marker = directory.resolve(location.substring(location.lastIndexOf('/') + 1) + UNINSTALLED);
                change.rename(Files.writeString(Path.of(marker + STAGED), ""), marker);
            }
            otherFiles.forEach(change::delete);
            change.commit();
        } catch (IOException e) {
            throw new OperationException(
                    "cannot write to " + directory + ": " + FailureText.of(e, directory),
                    "Check free space and write permission.",
                    e);
        }
    }

    /** First finishes a change that an I/O error has interrupted. */
    private FileChange beginChange(Path bundles) throws IOException {
        Path journal = dataDirectory().resolve(DataLayout.BUNDLES_JOURNAL);
        FileChange.finish(journal);
        Files.createDirectories(bundles);
        FileOperations.syncDirectory(dataDirectory());
        return new FileChange(journal);
    }

    /** Whether the launcher, and not a container, starts the bundles. */
    public boolean isUsed() {
        return directory != null;
    }
}
