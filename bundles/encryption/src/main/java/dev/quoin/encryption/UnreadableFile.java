package dev.quoin.encryption;

import dev.quoin.api.env.DiskFile;
import dev.quoin.api.forwarding.ForwardingDiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** An encrypted file whose header is damaged, so that all its content is lost. It can be locked, but not changed. */
final class UnreadableFile extends ForwardingDiskFile {

    private final DiskFile file;
    private final Path path;
    private final Damage damage;

    UnreadableFile(DiskFile file, Path path) {
        this.file = file;
        this.path = path;
        this.damage = new Damage(path);
    }

    @Override
    protected DiskFile delegate() {
        return file;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        damage.found(0);
        long left = size() - position;
        if (left <= 0) {
            return -1;
        }
        int count = (int) Math.min(target.remaining(), left);
        Damage.fill(target, count);
        return count;
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        throw new DamagedFileException(path, 0);
    }

    @Override
    public void allocate(long size) throws IOException {
        throw new DamagedFileException(path, 0);
    }

    @Override
    public void truncate(long size) throws IOException {
        throw new DamagedFileException(path, 0);
    }
}
