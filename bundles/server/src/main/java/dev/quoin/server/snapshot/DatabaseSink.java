package dev.quoin.server.snapshot;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.forwarding.ForwardingDiskFile;
import dev.quoin.api.peer.SnapshotSink;
import dev.quoin.api.snapshot.DigestChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes an incoming bbolt file, with a sync every few megabytes so that the last one is short. It appends the SHA-256,
 * since the file becomes a checkpoint.
 */
final class DatabaseSink implements SnapshotSink {

    private static final Logger LOG = LoggerFactory.getLogger(DatabaseSink.class);

    /** Bytes between two syncs. */
    private static final long SYNCED_BYTES = 8L << 20;

    private final Disk disk;
    private final Path path;
    private @Nullable DiskFile file;
    private @Nullable DigestChannel channel;
    private long unsynced;

    DatabaseSink(Disk disk, Path path) {
        this.disk = disk;
        this.path = path;
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        unsynced += channel().write(bytes);
        if (unsynced >= SYNCED_BYTES) {
            open().sync();
            unsynced = 0;
        }
    }

    @Override
    public Path finish() throws IOException {
        channel().finish();
        open().sync();
        close();
        return path;
    }

    @Override
    public void discard() {
        try {
            close();
            disk.delete(path);
        } catch (IOException e) {
            LOG.warn("cannot delete {}", path, e);
        }
    }

    private DigestChannel channel() throws IOException {
        if (channel == null) {
            channel = new DigestChannel(ForwardingDiskFile.appenderOf(open()));
        }
        return channel;
    }

    private DiskFile open() throws IOException {
        DiskFile open = file;
        if (open == null) {
            // A crash may have left a file of this name.
            disk.delete(path);
            open = disk.create(path);
            file = open;
        }
        return open;
    }

    private void close() throws IOException {
        DiskFile open = file;
        file = null;
        channel = null;
        if (open != null) {
            open.close();
        }
    }
}
