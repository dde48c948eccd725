package dev.quoin.api.env;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** A range of bytes in a file. */
record FilePart(Disk disk, Path path, long offset, long size) implements StoredBytes {

    /** Also the longest read: the JDK copies each through a direct buffer of its length. */
    private static final int BUFFER_BYTES = 64 << 10;

    @Override
    public InputStream open() throws IOException {
        return new BufferedInputStream(new Reader(disk.openReadOnly(path)), BUFFER_BYTES);
    }

    private final class Reader extends InputStream {
        private final DiskFile file;
        private long done;

        Reader(DiskFile file) {
            this.file = file;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            if (length == 0 || done == size) {
                return length == 0 ? 0 : -1;
            }
            int wanted = (int) Math.min(Math.min(length, BUFFER_BYTES), size - done);
            int count = file.read(ByteBuffer.wrap(target, from, wanted), offset + done);
            if (count < 0) {
                throw new EOFException(path + " ends before byte " + (offset + size));
            }
            done += count;
            return count;
        }

        @Override
        public long skip(long count) {
            long skipped = Math.max(0, Math.min(count, size - done));
            done += skipped;
            return skipped;
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
