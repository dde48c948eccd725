package com.example.rotating;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.storage.DirectoryContents;
import dev.quoin.api.storage.DirectoryInspector;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Refuses a directory that needs an unknown key, and lists the keys that it needs. */
public final class KeyCheck implements DirectoryInspector {

    private final RotatingKeys keys;
    private final Disk disk;

    public KeyCheck(Map<String, Object> properties, Disk disk) {
        this.keys = new RotatingKeys(properties);
        this.disk = disk;
    }

    @Override
    public void check(DirectoryContents contents) throws IOException {
        for (Map.Entry<Integer, Path> needed : needed(contents).entrySet()) {
            keys.require(needed.getKey(), needed.getValue());
        }
    }

    @Override
    public List<String> status(DirectoryContents contents) throws IOException {
        return List.of("the files have the keys " + needed(contents).keySet());
    }

    private Map<Integer, Path> needed(DirectoryContents contents) throws IOException {
        Map<Integer, Path> needed = new TreeMap<>();
        contents.stores().forEach(store -> needed.put(RotatingStores.keyOf(store), store));
        for (Path path : contents.files()) {
            try (DiskFile file = disk.openReadOnly(path)) {
                // A kill may leave the file that counts a store's batches without its header.
                if (file.size() > 0) {
                    needed.put(RotatingDisk.keyOf(file), path);
                }
            } catch (NoSuchFileException deleted) {
                // The running member has purged it.
            }
        }
        return needed;
    }
}
