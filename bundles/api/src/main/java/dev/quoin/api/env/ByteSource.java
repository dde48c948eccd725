package dev.quoin.api.env;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A sequence of bytes that may be too large for the heap. It can be written out any number of times, and yields the
 * same bytes each time. The methods may block on I/O.
 */
@ConsumerType
@FunctionalInterface
public interface ByteSource {

    /** Writes all bytes to the stream, and leaves the stream open. */
    void writeTo(OutputStream target) throws IOException;

    /** Returns the number of bytes. This may take as long as writing them. */
    default long size() throws IOException {
        long[] count = {0};
        writeTo(new OutputStream() {
            @Override
            public void write(int value) {
                count[0]++;
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                count[0] += length;
            }
        });
        return count[0];
    }

    /** Copies all bytes into a new array. Use this only for a source that is known to be small. */
    default byte[] toByteArray() throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        writeTo(all);
        return all.toByteArray();
    }
}
