package dev.quoin.operator.storage;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** One bucket, container or directory. Not thread-safe. Messages of failures hold no credentials. */
public interface BackupStore extends AutoCloseable {
    /** Bytes that one request carries, and that an upload holds in memory. */
    int PART_BYTES = 8 << 20;

    /** The most names that a listing returns. */
    int NAMES_MAX = 100_000;

    /** Stores all of the content under the key, or changes nothing. */
    void put(String key, InputStream content, long size) throws IOException;

    /** Throws {@link java.io.FileNotFoundException} if there is no such key. */
    InputStream get(String key) throws IOException;

    /** The keys that start with the prefix. Those with a slash after the prefix may be left out. */
    List<String> list(String prefix) throws IOException;

    /** A missing key is no error. */
    void delete(String key) throws IOException;

    @Override
    default void close() {}

    /** Adds to a listing, within {@link #NAMES_MAX}. */
    static void collect(List<String> keys, String key) throws IOException {
        if (keys.size() == NAMES_MAX) {
            throw new IOException("more than " + NAMES_MAX + " files start with this path; delete old backups");
        }
        keys.add(key);
    }
}
