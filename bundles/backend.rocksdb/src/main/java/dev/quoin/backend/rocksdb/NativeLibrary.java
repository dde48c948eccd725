package dev.quoin.backend.rocksdb;

import dev.quoin.api.backend.EngineMissingException;
import dev.quoin.os.FileOperations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads RocksDB's native library from this bundle, once for each class loader. It is thread-safe.
 *
 * <p>The library is unpacked into {@code TMPDIR} or Java's temporary directory, loaded, and deleted. If that directory
 * is read-only or mounted {@code noexec}, the store's directory is used. The JVM never unloads the library, so each
 * update of the bundle leaves the previous one, of about 16 MiB, and its class loader in memory until the process ends.
 */
final class NativeLibrary {

    private static final Logger log = LoggerFactory.getLogger(NativeLibrary.class);

    private static boolean loaded;

    private NativeLibrary() {}

    /** @param store the directory to unpack the library into if the temporary ones are read-only or mounted {@code noexec} */
    static synchronized void load(Path store) throws EngineMissingException {
        if (loaded) {
            return;
        }
        requireBundled();
        List<String> failures = new ArrayList<>();
        Set<String> parents = new LinkedHashSet<>(List.of(
                System.getenv().getOrDefault("TMPDIR", ""),
                System.getProperty("java.io.tmpdir", ""),
                store.toString()));
        parents.remove("");
        for (String parent : parents) {
            try {
                unpackAndLoad(Path.of(parent).toRealPath(), parent.equals(store.toString()));
                loaded = true;
                keepLoaded();
                return;
            } catch (IOException | LinkageError | RuntimeException e) {
                failures.add(e.toString());
            }
        }
        throw new EngineMissingException(
                "storage engine rocksdb cannot load its native library: "
                        + String.join("; ", failures)
                        + ". Install libstdc++ and set TMPDIR to a writable directory without noexec, or choose another engine");
    }

    private static void requireBundled() throws EngineMissingException {
        String problem;
        try {
            String file = Environment.getJniLibraryFileName("rocksdb");
            if (RocksDB.class.getResource("/" + file) != null) {
                return;
            }
            problem = file + " is not in the bundle";
        } catch (UnsupportedOperationException e) {
            problem = String.valueOf(e.getMessage());
        }
        throw new EngineMissingException("storage engine rocksdb has no native library for this system (" + problem
                + "). It runs on Linux and macOS, on x86-64 and AArch64; choose another engine here, such as xodus");
    }

    /** RocksDB's own choice of a file would leave a copy behind each time that the process is killed. */
    private static void unpackAndLoad(Path parent, boolean inStore) throws IOException {
        Path directory = Files.createTempDirectory(parent, "quoin-rocksdb-");
        try {
            if (inStore) {
                requireOwnParents(directory);
            }
            NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
            RocksDB.loadLibrary();
        } finally {
            delete(directory);
        }
    }

    /** An offline tool that root runs must not load code that the member's user could replace. */
    private static void requireOwnParents(Path directory) throws IOException {
        UserPrincipal user = Files.getOwner(directory);
        for (Path parent = directory.getParent(); parent != null; parent = parent.getParent()) {
            UserPrincipal owner = Files.getOwner(parent);
            if (!owner.equals(user) && !owner.getName().equals("root")) {
                throw new IOException(parent + " belongs to another user");
            }
        }
    }

    private static void delete(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                FileOperations.delete(file);
            }
        } catch (IOException e) {
            log.warn("failed to delete {}; delete it after the member has stopped", directory, e);
        }
    }

    /**
     * The JVM unloads a library with its class loader, as after an update of this bundle. But each thread that has used RocksDB
     * calls into the library once more when it ends, which would then crash. A shutdown hook keeps the class loader reachable.
     */
    private static void keepLoaded() {
        Thread hook = new Thread(() -> {}, "quoin-rocksdb-library");
        hook.setContextClassLoader(NativeLibrary.class.getClassLoader());
        Runtime.getRuntime().addShutdownHook(hook);
    }
}
