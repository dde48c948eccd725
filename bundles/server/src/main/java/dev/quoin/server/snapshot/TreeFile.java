package dev.quoin.server.snapshot;

import dev.quoin.api.env.ByteSource;
import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.forwarding.ForwardingDiskFile;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A temporary file with the JSON of a v2 tree that is being sent or received. It is not synced, since no start reads
 * it.
 */
record TreeFile(Disk disk, Path path, long size) implements StoredBytes {

    private static final Logger LOG = LoggerFactory.getLogger(TreeFile.class);
    private static final int BUFFER_BYTES = 64 << 10;

    /** Writes the file, and deletes it after a failure. */
    static TreeFile write(Disk disk, Path path, ByteSource json) throws IOException {
        disk.delete(path);
        try (DiskFile file = disk.create(path)) {
            OutputStream target = new BufferedOutputStream(
                    Channels.newOutputStream(ForwardingDiskFile.appenderOf(file)), BUFFER_BYTES);
            json.writeTo(target);
            target.flush();
            return new TreeFile(disk, path, file.size());
        } catch (IOException | RuntimeException e) {
            delete(disk, path);
            throw e;
        }
    }

    @Override
    public InputStream open() throws IOException {
        return StoredBytes.of(disk, path, 0, size).open();
    }

    @Override
    public void discard() {
        delete(disk, path);
    }

    private static void delete(Disk disk, Path path) {
        try {
            disk.delete(path);
        } catch (IOException e) {
            LOG.warn("cannot delete {}; the next start will", path, e);
        }
    }
}
