package dev.quoin.archiver.store;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.function.Consumer;

/**
 * The files below a path of a store. Closing it closes the store.
 *
 * @param path without a trailing slash
 */
public record ArchiveFolder(ArchiveStore store, String path) implements ArchiveStore {

    @Override
    public void put(String name, InputStream content) throws IOException {
        store.put(key(name), content);
    }

    @Override
    public InputStream get(String name) throws IOException {
        return store.get(key(name));
    }

    @Override
    public boolean isDenial(IOException failure) {
        return store.isDenial(failure);
    }

    @Override
    public void list(String prefix, Consumer<String> each) throws IOException {
        store.list(key(prefix), key -> each.accept(key.substring(path.length() + 1)));
    }

    @Override
    public void delete(String name) throws IOException {
        store.delete(key(name));
    }

    @Override
    public boolean isBucket() {
        return store.isBucket();
    }

    @Override
    public Versioned getVersioned(String name) throws IOException {
        return store.getVersioned(key(name));
    }

    @Override
    public String replace(String name, byte[] content, String version) throws IOException {
        return store.replace(key(name), content, version);
    }

    @Override
    public ArchiveStore asOf(String prefix, Instant time) throws IOException {
        return new ArchiveFolder(store.asOf(key(prefix), time), path);
    }

    private String key(String name) {
        return path + "/" + name;
    }

    @Override
    public void close() {
        store.close();
    }
}
