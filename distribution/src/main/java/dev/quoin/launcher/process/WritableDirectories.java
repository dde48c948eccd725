package dev.quoin.launcher.process;

import dev.quoin.launcher.flags.Refusal;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Refuses a start before any port is opened if the member could not write its files. Creates nothing. */
public final class WritableDirectories {
    private WritableDirectories() {}

    /** Checks both; {@code walDirectory} is empty if the WAL is in the data directory. */
    public static void check(String dataDirectory, String walDirectory) throws Refusal {
        check("data directory", Path.of(dataDirectory));
        if (!walDirectory.isEmpty()) {
            check("WAL directory", Path.of(walDirectory));
        }
    }

    private static void check(String what, Path directory) throws Refusal {
        Path existing = directory.toAbsolutePath();
        for (Path parent = existing.getParent(); parent != null && !Files.exists(existing); ) {
            existing = parent;
            parent = existing.getParent();
        }
        String problem = problem(existing);
        if (problem != null) {
            throw new Refusal(
                    Refusal.Form.FATAL, "cannot access " + what + " " + directory + ": " + existing + ": " + problem);
        }
    }

    private static @Nullable String problem(Path existing) {
        if (!Files.isDirectory(existing)) {
            return "not a directory";
        }
        try {
            existing.getFileSystem().provider().checkAccess(existing, AccessMode.WRITE, AccessMode.EXECUTE);
            return null;
        } catch (AccessDeniedException e) {
            return "permission denied for user " + System.getProperty("user.name") + "; change its owner or mode";
        } catch (FileSystemException e) {
            return Objects.requireNonNullElse(e.getReason(), e.toString()).toLowerCase(Locale.ROOT);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
