package dev.quoin.backend.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.EngineMissingException;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

class NativeLibraryTest {

    @TempDir
    Path root;

    @Test
    void aSystemWithoutALibraryIsRefused() throws Exception {
        try (URLClassLoader loader = new Copy(null)) {
            assertThatThrownBy(() -> use(loader, root))
                    .isInstanceOf(EngineMissingException.class)
                    .hasMessageContainingAll("no native library for this system", "choose another engine");
        }
        assertThat(root.toFile().list()).containsExactly("quoin.lock");
    }

    @Test
    @Tag("long")
    void aLibraryThatDoesNotLoadIsRefused() throws Exception {
        Path store = root.resolve("store");
        try (URLClassLoader loader = new Copy(Files.writeString(root.resolve("library"), "not a library")
                .toUri()
                .toURL())) {
            assertThatThrownBy(() -> use(loader, store))
                    .isInstanceOf(EngineMissingException.class)
                    .hasMessageContainingAll("cannot load its native library", "TMPDIR");
        }
        assertThat(store.toFile().list()).containsExactly("quoin.lock");
    }

    @Test
    @Tag("ci")
    void aThreadEndsWithoutACrashAfterTheClassLoaderOfItsLibraryWasReplaced() throws Exception {
        Path temporary = Files.createDirectory(root.resolve("tmp"));
        ChildJvm.run(List.of(), root, NativeLibraryTest.class, "-Djava.io.tmpdir=" + temporary);
        assertThat(temporary).isEmptyDirectory();
    }

    @Test
    @Tag("long")
    void loadsFromTheStoreIfTheTemporaryDirectoryForbidsExecution() throws Exception {
        ChildJvm.run(ChildJvm.withTmpfs("noexec"), root, NativeLibraryTest.class, "-Djava.io.tmpdir=disk");
        assertThat(root.resolve("store")).isDirectoryNotContaining(Files::isDirectory);
    }

    /** It halts, so that only the engine can have deleted the library's copies. */
    public static void main(String[] arguments) throws Exception {
        URL library = RocksDB.class.getResource("/" + Environment.getJniLibraryFileName("rocksdb"));
        FutureTask<Boolean> updates = new FutureTask<>(() -> {
            for (int update = 0; update < 3; update++) {
                WeakReference<ClassLoader> replaced = useAndDrop(new Copy(library));
                System.gc();
                assertThat(replaced.get()).as("the library's class loader").isNotNull();
            }
            return true;
        });
        Thread thread = new Thread(updates);
        thread.start();
        updates.get();
        thread.join();
        // The thread's native destructors run after join() returns.
        Thread.sleep(300);
        Runtime.getRuntime().halt(0);
    }

    private static WeakReference<ClassLoader> useAndDrop(ClassLoader loader) throws Exception {
        use(loader, Path.of("store"));
        return new WeakReference<>(loader);
    }

    private static void use(ClassLoader loader, Path directory) throws Exception {
        BackendFactory factory = loader.loadClass(RocksDbFactory.class.getName())
                .asSubclass(BackendFactory.class)
                .getConstructor()
                .newInstance();
        try (Backend store = factory.open(directory)) {
            int batches = Records.check(store);
            Records.write(store, batches, batches + 1);
        }
    }

    /** Loads the engine and RocksDB anew, as a framework does after an update. */
    private static final class Copy extends URLClassLoader {

        private final @Nullable URL library;

        Copy(@Nullable URL library) {
            super(
                    Stream.of(RocksDbFactory.class, RocksDB.class)
                            .map(type ->
                                    type.getProtectionDomain().getCodeSource().getLocation())
                            .toArray(URL[]::new),
                    Copy.class.getClassLoader());
            this.library = library;
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.contains(".rocksdb.")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }

        @Override
        public @Nullable URL getResource(String name) {
            return name.startsWith("librocksdbjni") ? library : super.getResource(name);
        }
    }
}
