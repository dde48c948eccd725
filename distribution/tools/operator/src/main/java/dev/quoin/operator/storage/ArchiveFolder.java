package dev.quoin.operator.storage;

import dev.quoin.archiver.store.ArchiveStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** The files of a continuous backup: those below a location's path. Closing it closes the store. */
public record ArchiveFolder(BackupStore store, Location location) implements ArchiveStore {

    @Override
    public void put(String name, InputStream content, long size) throws IOException {
        store.put(key(name), content, size);
    }

    @Override
    public InputStream get(String name) throws IOException {
        return store.get(key(name));
    }

    @Override
    public List<String> list() throws IOException {
        return store.list(key("")).stream()
                .map(key -> key.substring(key("").length()))
                .toList();
    }

    @Override
    public void delete(String name) throws IOException {
        store.delete(key(name));
    }

    private String key(String name) {
        return location.key() + "/" + name;
    }

    @Override
    public void close() {
        store.close();
    }
}
