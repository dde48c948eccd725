package dev.quoin.api.storage;

import java.nio.file.Path;
import java.util.List;

/**
 * What a member's data directory and WAL directory hold. While the member runs, any of these may be deleted at any time.
 *
 * @param files the files that the member reads through the {@code Disk}. For the status they include those that it is still preparing or
 *     receiving, which may be empty. Open them only through a {@code Disk}, because closing a file in another way would release the member's lock on it
 * @param stores the directories of the stores. Open only your own files in them, for the same reason
 * @param setAside the files and directories that no rewrite covers: the copies that were kept for the operator, and whatever else has
 *     content and is unknown to the member
 */
public record DirectoryContents(List<Path> files, List<Path> stores, List<Path> setAside) {

    /** Creates an instance with immutable copies of the lists. */
    public DirectoryContents {
        files = List.copyOf(files);
        stores = List.copyOf(stores);
        setAside = List.copyOf(setAside);
    }
}
