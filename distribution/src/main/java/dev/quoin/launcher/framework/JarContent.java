package dev.quoin.launcher.framework;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.connect.ConnectContent;

/** A jar as the content of a Connect bundle. If the supplier gives a class loader, that loads the classes. */
final class JarContent implements ConnectContent {
    private final Path path;
    private final Supplier<Optional<ClassLoader>> classLoader;
    private volatile @Nullable ZipFile jar;

    JarContent(Path path, Supplier<Optional<ClassLoader>> classLoader) {
        this.path = path;
        this.classLoader = classLoader;
    }

    /** Empty, so that the framework reads the manifest. */
    @Override
    public Optional<Map<String, String>> getHeaders() {
        return Optional.empty();
    }

    @Override
    public Iterable<String> getEntries() {
        return () -> opened().stream().map(ZipEntry::getName).iterator();
    }

    @Override
    public Optional<ConnectEntry> getEntry(String name) {
        ZipFile from = opened();
        return Optional.ofNullable(from.getEntry(name)).map(entry -> new Entry(from, entry));
    }

    @Override
    public Optional<ClassLoader> getClassLoader() {
        return classLoader.get();
    }

    @Override
    public void open() throws IOException {
        jar = new ZipFile(path.toFile());
    }

    @Override
    public void close() throws IOException {
        ZipFile closing = jar;
        jar = null;
        if (closing != null) {
            closing.close();
        }
    }

    private ZipFile opened() {
        ZipFile open = jar;
        if (open == null) {
            throw new IllegalStateException(path + " is not open");
        }
        return open;
    }

    private record Entry(ZipFile jar, ZipEntry entry) implements ConnectEntry {
        @Override
        public String getName() {
            return entry.getName();
        }

        @Override
        public long getContentLength() {
            return entry.getSize();
        }

        @Override
        public long getLastModified() {
            return entry.getTime();
        }

        @Override
        public InputStream getInputStream() throws IOException {
            return jar.getInputStream(entry);
        }
    }
}
