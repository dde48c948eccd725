package dev.quoin.api.peer;

import java.io.IOException;
import java.nio.channels.WritableByteChannel;
import java.util.function.LongConsumer;
import org.osgi.annotation.versioning.ConsumerType;

/** The database that is sent to another member after a SNAP message. The transport closes it when the transfer ends. */
@ConsumerType
public interface SnapshotCargo extends AutoCloseable {

    /** The media type of a bbolt database file, which is the format that etcd sends and expects. */
    String DATABASE = "application/octet-stream";

    /**
     * Returns the format of the bytes, which is {@link #DATABASE} or another media type that the receiver has declared
     * it accepts.
     */
    String mediaType();

    /**
     * Returns the size in bytes, for logs and metrics. It is available before the transfer starts. It is exact for
     * {@link #DATABASE}, and may be an estimate for other formats.
     */
    long size();

    /**
     * Writes the whole database to the channel. The transport calls this once, on a thread that may block.
     *
     * @param progress receives the number of bytes written so far
     */
    void writeTo(WritableByteChannel target, LongConsumer progress) throws IOException;

    /**
     * Releases the store snapshot that this transfer reads. The transport calls this once, on a transfer thread, which
     * may block. If no such thread is available, it calls this within {@link PeerTransport#sendSnapshot}.
     */
    @Override
    void close();
}
