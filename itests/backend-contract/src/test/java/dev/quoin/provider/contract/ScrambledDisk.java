package dev.quoin.provider.contract;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.env.fixture.ForwardingDisk;
import dev.quoin.env.fixture.ForwardingFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** A correct disk whose files have a format of their own: they are a sector longer, and every byte is negated. */
final class ScrambledDisk extends ForwardingDisk {

    private static final int HEADER_BYTES = 512;

    ScrambledDisk(Disk next) {
        super(next);
    }

    @Override
    public DiskFile create(Path file) throws IOException {
        return new Scrambled(super.create(file));
    }

    @Override
    public DiskFile open(Path file) throws IOException {
        return new Scrambled(super.open(file));
    }

    @Override
    public DiskFile openReadOnly(Path file) throws IOException {
        return new Scrambled(super.openReadOnly(file));
    }

    private static final class Scrambled extends ForwardingFile {
        Scrambled(DiskFile next) {
            super(next);
        }

        @Override
        public long size() throws IOException {
            return Math.max(0, super.size() - HEADER_BYTES);
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            int start = target.position();
            int read = super.read(target, position + HEADER_BYTES);
            for (int i = start; i < target.position(); i++) {
                target.put(i, (byte) -target.get(i));
            }
            return read;
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            ByteBuffer negated = ByteBuffer.allocate(source.remaining());
            while (source.hasRemaining()) {
                negated.put((byte) -source.get());
            }
            super.write(negated.flip(), position + HEADER_BYTES);
        }

        @Override
        public void allocate(long size) throws IOException {
            super.allocate(size + HEADER_BYTES);
        }

        @Override
        public void truncate(long size) throws IOException {
            super.truncate(size + HEADER_BYTES);
        }
    }
}
