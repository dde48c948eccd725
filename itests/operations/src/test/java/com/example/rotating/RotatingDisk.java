package com.example.rotating;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.forwarding.ForwardingDisk;
import dev.quoin.api.forwarding.ForwardingDiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;

/** Stores each file with a header that names its key, and reads files without one as they are. */
public final class RotatingDisk extends ForwardingDisk {

    private static final byte[] MAGIC = "rotated".getBytes(StandardCharsets.UTF_8);
    private static final int HEADER_BYTES = MAGIC.length + 1;

    private final RotatingKeys keys;
    private final Disk next;

    public RotatingDisk(Map<String, Object> properties, Disk next) {
        this.keys = new RotatingKeys(properties);
        this.next = next;
    }

    @Override
    protected Disk delegate() {
        return next;
    }

    @Override
    public DiskFile create(Path path) throws IOException {
        DiskFile file = next.create(path);
        if (keys.current() == 0) {
            return file;
        }
        file.write(
                ByteBuffer.allocate(HEADER_BYTES)
                        .put(MAGIC)
                        .put((byte) keys.current())
                        .flip(),
                0);
        return new Rotated(file, keys.current());
    }

    @Override
    public DiskFile open(Path path) throws IOException {
        return opened(next.open(path), path);
    }

    @Override
    public DiskFile openReadOnly(Path path) throws IOException {
        return opened(next.openReadOnly(path), path);
    }

    private DiskFile opened(DiskFile file, Path path) throws IOException {
        try {
            int key = keys.require(keyOf(file), path);
            return key == 0 ? file : new Rotated(file, key);
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    static int keyOf(DiskFile file) throws IOException {
        byte[] header = new byte[HEADER_BYTES];
        file.read(ByteBuffer.wrap(header), 0);
        return Arrays.equals(header, 0, MAGIC.length, MAGIC, 0, MAGIC.length) ? header[MAGIC.length] : 0;
    }

    private static final class Rotated extends ForwardingDiskFile {
        private final DiskFile file;
        private final int key;

        Rotated(DiskFile file, int key) {
            this.file = file;
            this.key = key;
        }

        @Override
        protected DiskFile delegate() {
            return file;
        }

        @Override
        public long size() throws IOException {
            return file.size() - HEADER_BYTES;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            byte[] stored = new byte[target.remaining()];
            int count = file.read(ByteBuffer.wrap(stored), position + HEADER_BYTES);
            target.put(RotatingKeys.rotate(stored, Byte.SIZE - key), 0, Math.max(0, count));
            return count;
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            byte[] plain = new byte[source.remaining()];
            source.get(plain);
            file.write(ByteBuffer.wrap(RotatingKeys.rotate(plain, key)), position + HEADER_BYTES);
        }

        @Override
        public void allocate(long size) throws IOException {
            file.allocate(size + HEADER_BYTES);
        }

        @Override
        public void truncate(long size) throws IOException {
            file.truncate(size + HEADER_BYTES);
        }
    }
}
