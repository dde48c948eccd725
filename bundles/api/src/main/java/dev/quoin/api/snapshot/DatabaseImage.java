package dev.quoin.api.snapshot;

import java.io.IOException;
import java.nio.channels.WritableByteChannel;
import java.util.function.LongConsumer;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A store snapshot that is ready to be written as a bbolt file. While the snapshot is open, the image can be written
 * any number of times, and yields the same bytes each time.
 */
@ConsumerType
public interface DatabaseImage {

    /** Returns the length of the file in bytes, which is a multiple of the page size. */
    long size();

    /**
     * Reads the snapshot and writes the file sequentially. Blocks until all of it is written, and leaves the channel
     * open.
     *
     * @param progress receives the number of bytes written so far
     */
    void writeTo(WritableByteChannel target, LongConsumer progress) throws IOException;
}
