package dev.quoin.operator.storage;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * A private directory for snapshots in transit. Its first use removes what a killed operator left in it. If something else has
 * its name in a shared temporary directory, that is left alone and a unique name is used.
 */
public final class WorkDirectory {
    private final Path preferred;
    private Path directory;
    private @Nullable UserPrincipal user;

    public WorkDirectory(Path directory) {
        this.preferred = directory;
        this.directory = directory;
    }

    /** A new empty file, which the caller writes through the {@code TemporaryDisk}, and deletes. */
    public Path newFile() throws IOException {
        return Files.createTempFile(path(), null, null);
    }

    /** The directory, which exists. */
    public synchronized Path path() throws IOException {
        if (!isOurs(directory)) {
            directory = create();
        }
        return directory;
    }

    private Path create() throws IOException {
        Path unique = Files.createTempDirectory(preferred.resolveSibling("."), preferred.getFileName() + "-");
        user = Files.getOwner(unique);
        if (isOurs(preferred)) {
            MoreFiles.deleteRecursively(preferred, RecursiveDeleteOption.ALLOW_INSECURE);
        }
        try {
            return Files.move(unique, preferred);
        } catch (FileAlreadyExistsException e) {
            return unique;
        }
    }

    private boolean isOurs(Path path) throws IOException {
        return Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
                && Files.getOwner(path, LinkOption.NOFOLLOW_LINKS).equals(user);
    }
}
