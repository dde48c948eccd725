package dev.quoin.archiver.bucket;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Fails if a response ends before its {@code Content-Length}. The JDK's client does not, and an intact file would look damaged. */
final class ResponseBody extends FilterInputStream {
    private long remaining;

    ResponseBody(InputStream body, @Nullable Long length) {
        super(body);
        remaining = length == null ? 0 : length;
    }

    @Override
    public int read() throws IOException {
        int value = in.read();
        count(value < 0 ? -1 : 1);
        return value;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        return (int) count(in.read(target, offset, length));
    }

    @Override
    public long skip(long length) throws IOException {
        return count(in.skip(length));
    }

    private long count(long read) throws IOException {
        if (read < 0 && remaining > 0) {
            throw new IOException("the store closed the connection " + remaining + " bytes before the end of a file");
        }
        remaining -= Math.max(0, read);
        return read;
    }
}
