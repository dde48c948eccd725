package dev.quoin.api.env;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import org.osgi.annotation.versioning.ConsumerType;

/** Bytes that can also be read as a stream, any number of times. */
@ConsumerType
public interface StoredBytes extends ByteSource {

    /** A stream from the first byte on, which the caller closes. */
    InputStream open() throws IOException;

    @Override
    default void writeTo(OutputStream target) throws IOException {
        try (InputStream bytes = open()) {
            bytes.transferTo(target);
        }
    }

    /** Deletes the bytes if they are temporary. They are not read afterwards. */
    default void discard() {}

    /** The bytes of an array, which must not be changed afterwards. */
    static StoredBytes of(byte[] bytes) {
        return () -> new ByteArrayInputStream(bytes);
    }

    /** A part of a file. The file is open only while it is read. */
    static StoredBytes of(Disk disk, Path file, long offset, long size) {
        return new FilePart(disk, file, offset, size);
    }
}
