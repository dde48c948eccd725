package dev.quoin.api.backend;

import java.io.IOException;
import java.nio.channels.ReadableByteChannel;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * The files that hold a snapshot of a store. Copying them yields a store with the snapshot's content, without reading
 * individual keys. This object is valid while its {@link BackendSnapshot} is open, and is used by one thread at a time.
 *
 * <p>An engine that offers its files must only append to them and never overwrite bytes, because a copy may share them
 * with an open store through hard links.
 */
@ConsumerType
public interface StoreFiles {

    /**
     * Returns an identifier of the file format. A store whose {@link StateStore#fileFormat} is equal can be replaced by
     * these files.
     */
    String format();

    /**
     * Returns an estimate of the files' total size in bytes. Files without live data may be deleted before they are
     * visited.
     */
    long size();

    /** Passes each file to the visitor on the calling thread, and blocks until all have been visited. */
    void forEach(Visitor visitor) throws IOException;

    /** A receiver of a store's files. */
    interface Visitor {

        /**
         * Receives one file, and reads its content before returning.
         *
         * @param name a file name without a directory, which consists of letters, digits and dots, and does not start
         *     with a dot
         * @param size the number of bytes to read; the channel may hold more
         * @param content the file's bytes; the engine closes the channel, not the visitor
         */
        void file(String name, long size, ReadableByteChannel content) throws IOException;
    }
}
