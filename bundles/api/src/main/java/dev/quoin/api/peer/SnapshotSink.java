package dev.quoin.api.peer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Stores the database that another member sends after a SNAP message. One thread calls the methods, and they may block.
 */
@ConsumerType
public interface SnapshotSink {

    /** Appends all remaining bytes of the buffer. */
    void write(ByteBuffer part) throws IOException;

    /**
     * Makes the received database durable. The transport calls this after the last write.
     *
     * @return the path of the stored database
     * @throws IOException if the data is found to be incomplete or corrupt, or cannot be stored
     */
    Path finish() throws IOException;

    /** Deletes the data received so far. The transport calls this if the transfer fails. */
    void discard();
}
