package dev.quoin.archiver.store;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The files of a directory or a bucket. One thread at a time. Messages of failures hold no credentials. */
public interface ArchiveStore extends AutoCloseable {

    /** The version of a file that does not exist, and of every file outside a bucket. */
    String NO_VERSION = "";

    /** The content of a file, which the caller closes, and the version that {@link #replace} compares. */
    record Versioned(InputStream content, String version) {}

    /** Stores all of the content durably, or changes nothing. */
    void put(String name, InputStream content) throws IOException;

    /**
     * As {@link #put}, for a name of which {@link #get} does not tell whether it exists. Only S3 has such names.
     *
     * @throws ConflictException unless the store knows that there is no such file
     */
    default void create(String name, InputStream content) throws IOException {
        throw new ConflictException(name);
    }

    /** Throws {@link java.io.FileNotFoundException} if there is no such file. */
    InputStream get(String name) throws IOException;

    /** Returns whether a failure is a refusal of access. That does not show that a file is missing. */
    default boolean isDenial(IOException failure) {
        return failure instanceof AccessDeniedException;
    }

    /** Passes on the names that start with the prefix. Those with a slash after the prefix may be left out. */
    void list(String prefix, Consumer<String> each) throws IOException;

    default List<String> list(String prefix) throws IOException {
        List<String> names = new ArrayList<>();
        list(prefix, names::add);
        return names;
    }

    default List<String> list() throws IOException {
        return list("");
    }

    /** A missing file is no error. */
    void delete(String name) throws IOException;

    /** A bucket charges for each write, and has conditional writes in place of a lock. */
    default boolean isBucket() {
        return false;
    }

    /**
     * Returns a read-only view of the files with the prefix as they were at a time, from a bucket's versions. It may also have files
     * that were deleted before. It need not be closed, and is valid while this store is open.
     */
    default ArchiveStore asOf(String prefix, Instant time) throws IOException {
        throw new RefusedException("only a bucket keeps earlier versions of its files");
    }

    /** As {@link #get}. */
    default Versioned getVersioned(String name) throws IOException {
        return new Versioned(get(name), NO_VERSION);
    }

    /**
     * Stores a small file, and returns its new version.
     *
     * @throws ConflictException if the file is in a bucket, and does not have the given version
     */
    default String replace(String name, byte[] content, String version) throws IOException {
        put(name, new ByteArrayInputStream(content));
        return NO_VERSION;
    }

    @Override
    default void close() {}
}
