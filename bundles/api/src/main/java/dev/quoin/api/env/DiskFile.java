package dev.quoin.api.env;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A file opened through a {@link Disk}. One thread at a time may use it, except that a second thread may call
 * {@link #sync()} concurrently. The methods block on disk I/O. The code that opened the file closes it.
 */
@ConsumerType
public interface DiskFile extends AutoCloseable {

    /** Returns the length of the file in bytes. */
    long size() throws IOException;

    /**
     * Reads into {@code target} from {@code position}.
     *
     * @return bytes read, at least 1, or -1 at the end of the file
     */
    int read(ByteBuffer target, long position) throws IOException;

    /** Writes all remaining bytes of {@code source} at {@code position}, extending the file where needed. */
    void write(ByteBuffer source, long position) throws IOException;

    /**
     * Returns a channel that appends to the file. The channel tracks its own position, so nothing else may append while
     * it is in use. Closing the channel leaves the file open. A member does not call this method: all its bytes pass {@link #write}.
     */
    default WritableByteChannel appender() throws IOException {
        return new FileEnd(this, size());
    }

    /**
     * Extends the file with zeros to {@code size} bytes, unless it is already that long. The new part may be sparse.
     */
    void allocate(long size) throws IOException;

    /**
     * Reserves disk blocks from {@code from} to the end of this locked file, in the background and as far as there is room. That
     * range must hold only zeros, and must be written in ascending order. Blocks that are still unwritten are released when
     * another write to this disk needs them, and when the file is closed. Truncating the file ends the reservation.
     *
     * @param name the file's current path; call this again after a rename
     * @return false if this disk reserves no space
     */
    default boolean reserve(Path name, long from) throws IOException {
        return false;
    }

    /** Truncates the file to {@code size} bytes. */
    void truncate(long size) throws IOException;

    /**
     * Makes all bytes written before the call durable, like {@code fdatasync}.
     *
     * @throws IOException if the sync fails. Written data may then be lost even if a later sync succeeds, so the caller
     *     must not retry and continue
     */
    void sync() throws IOException;

    /**
     * Tries to take the file's exclusive advisory lock without waiting, and returns false if the lock is already held.
     */
    boolean tryLock() throws IOException;

    /** Closes the file and releases its lock. Call {@link #sync()} first if the writes must be durable. */
    @Override
    void close() throws IOException;
}
