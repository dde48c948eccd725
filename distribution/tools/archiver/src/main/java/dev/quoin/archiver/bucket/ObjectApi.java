package dev.quoin.archiver.bucket;

import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.ConflictException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The calls of one vendor's SDK. They may throw any exception of that SDK; {@link Bucket} translates them. */
interface ObjectApi {

    /**
     * The content of an object, which the caller closes.
     *
     * @param version empty if the server names none
     * @param offset where the content starts; 0 if the server has ignored the requested range
     * @param length that of the content, or null if it is not known
     */
    record Download(
            InputStream content,
            String version,
            long offset,
            @Nullable Long length) {}

    /**
     * A part of a listing.
     *
     * @param items an item without a name has the empty string for one
     * @param next the token of the next page, or empty after the last
     */
    record Page<T>(List<T> items, String next) {}

    /**
     * A version of an object, or a delete marker.
     *
     * @param id null if the store keeps no versions of the object
     * @param ended when it ceased to be current, if the store records that; a delete marker ends when it is created
     */
    record Version(
            String key,
            @Nullable String id,
            Instant created,
            @Nullable Instant ended) {}

    /** Like {@link #replace}, it sends a checksum, so that the store refuses content that was damaged on its way. */
    void put(String key, InputStream content) throws IOException;

    /** As {@link ArchiveStore#create}. */
    default void create(String key, InputStream content) throws IOException {
        throw new ConflictException(key);
    }

    /** As {@link ArchiveStore#replace}. */
    String replace(String key, byte[] content, String version) throws IOException;

    /** Throws {@link java.io.FileNotFoundException} if there is no such object. A null ID selects the current version. */
    Download get(String key, @Nullable String versionId, long offset) throws IOException;

    /** Returns the page with the given token, or the first one for null. */
    Page<String> list(String prefix, @Nullable String token) throws IOException;

    /** As {@link #list}. The versions of a key are adjacent, and of those with the same time the first one counts. */
    Page<Version> versions(String prefix, @Nullable String token) throws IOException;

    /** A missing object is no error. */
    void delete(String key) throws IOException;

    /** Returns the HTTP status with which the server has caused a failure, or 0. */
    int status(Exception failure);

    /** Returns a message that names the bucket and holds no credentials. */
    String describe(Exception failure);

    default void close() {}
}
