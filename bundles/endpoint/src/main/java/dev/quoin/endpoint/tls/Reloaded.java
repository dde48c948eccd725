package dev.quoin.endpoint.tls;

import dev.quoin.os.FileIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value read from files, and read again by the first use after one of them changed. While the new files cannot be used, the
 * previous value stays. Thread-safe.
 */
final class Reloaded<T> {
    static final String FAILED = "failed to reload TLS files; still using the previous ones";
    private static final Logger LOG = LoggerFactory.getLogger(Reloaded.class);

    interface Loader<T> {
        /** {@code first} is false for a reload. */
        T load(boolean first) throws TlsFilesException;
    }

    private final List<Path> files;
    private final Loader<T> loader;
    private final boolean logs;
    private volatile T loaded;
    private volatile List<String> stamps;

    Reloaded(List<Path> files, Loader<T> loader) throws TlsFilesException {
        this(files, loader, true);
    }

    /** For a second reader of files whose changes are logged already. */
    static <T> Reloaded<T> silent(List<Path> files, Loader<T> loader) throws TlsFilesException {
        return new Reloaded<>(files, loader, false);
    }

    private Reloaded(List<Path> files, Loader<T> loader, boolean logs) throws TlsFilesException {
        this.logs = logs;
        this.files = files;
        this.loader = loader;
        this.stamps = stamps();
        this.loaded = loader.load(true);
    }

    T current() {
        List<String> now = stamps();
        if (!now.equals(stamps)) {
            reload(now);
        }
        return loaded;
    }

    private synchronized void reload(List<String> now) {
        if (now.equals(stamps)) {
            return;
        }
        try {
            loaded = loader.load(false);
            (logs ? LOG.atInfo() : LOG.atDebug()).addKeyValue("files", files).log("reloaded TLS files");
        } catch (TlsFilesException e) {
            (logs ? LOG.atWarn() : LOG.atDebug())
                    .addKeyValue("files", files)
                    .addKeyValue("error", e.getMessage())
                    .log(FAILED);
        }
        stamps = now;
    }

    /** Fingerprints the files. The inode detects a replacement of equal size and date; readability detects a chmod. */
    private List<String> stamps() {
        List<String> now = new ArrayList<>();
        for (Path file : files) {
            try {
                BasicFileAttributes seen = Files.readAttributes(file, BasicFileAttributes.class);
                now.add(seen.lastModifiedTime() + " " + seen.size() + " " + FileIdentity.of(seen) + " "
                        + Files.isReadable(file));
            } catch (IOException e) {
                now.add("");
            }
        }
        return now;
    }
}
