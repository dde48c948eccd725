package dev.quoin.api.env;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.osgi.annotation.versioning.ConsumerType;

/** Bytes that may be too many to hold on the heap. They can be written any number of times, and are the same each time. */
@ConsumerType
@FunctionalInterface
public interface ByteSource {

    /** Writes all of them. Does not close the target. */
    void writeTo(OutputStream target) throws IOException;

    /** Their number. May take as long as writing them. */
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

    /** A copy on the heap, for bytes that are known to be few. */
    default byte[] toByteArray() throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        writeTo(all);
        return all.toByteArray();
    }
}
