package dev.quoin.api.env;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import org.osgi.annotation.versioning.ConsumerType;

/** A {@link ByteSource} that can also be read as an input stream, any number of times. */
@ConsumerType
public interface StoredBytes extends ByteSource {

    /** Opens a stream that starts at the first byte. The caller closes it. */
    InputStream open() throws IOException;

    @Override
    default void writeTo(OutputStream target) throws IOException {
        try (InputStream bytes = open()) {
            bytes.transferTo(target);
        }
    }

    /** Deletes the underlying storage if it is temporary. The bytes must not be read afterwards. */
    default void discard() {}

    /** Wraps an array without copying it. The caller must not change the array afterwards. */
    static StoredBytes of(byte[] bytes) {
        return () -> new ByteArrayInputStream(bytes);
    }

    /** Returns a view of a range of bytes in a file. The file is open only while it is read. */
    static StoredBytes of(Disk disk, Path file, long offset, long size) {
        return new FilePart(disk, file, offset, size);
    }
}
