package dev.quoin.archiver.store;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** A flat set of files, in a directory or an object store. One thread at a time. */
public interface ArchiveStore extends AutoCloseable {

    /** Stores all of the content durably, or changes nothing. */
    void put(String name, InputStream content, long size) throws IOException;

    /** Throws {@link java.io.FileNotFoundException} if there is no such file. */
    InputStream get(String name) throws IOException;

    List<String> list() throws IOException;

    /** A missing file is no error. */
    void delete(String name) throws IOException;

    @Override
    default void close() {}
}
