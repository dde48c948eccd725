package dev.quoin.api.env;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import org.osgi.annotation.versioning.ProviderType;

/** One open file. One thread at a time; a second one may sync meanwhile. */
@ProviderType
public interface DiskFile extends AutoCloseable {

    /** Length in bytes. */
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
     * A channel that writes from the present end of the file on. It counts its own bytes, so nothing else may append
     * meanwhile; closing it leaves the file open.
     */
    default WritableByteChannel appender() throws IOException {
        return new FileEnd(this, size());
    }

    /** Extends the file with zeros to {@code size} bytes, which may leave a hole; never shortens. */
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

    /** Cuts the file to {@code size} bytes. */
    void truncate(long size) throws IOException;

    /**
     * Makes all bytes durable that were written before the call (fdatasync). A failure leaves it unknown what is durable: the
     * caller must not try again and go on as if nothing had happened.
     */
    void sync() throws IOException;

    /** Takes the file's exclusive lock, which other processes respect; false where another holds it. */
    boolean tryLock() throws IOException;

    @Override
    void close() throws IOException;
}
