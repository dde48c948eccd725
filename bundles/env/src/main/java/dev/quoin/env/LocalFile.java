package dev.quoin.env;

import dev.quoin.api.env.DiskFile;
import dev.quoin.os.FileLocking;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One channel and, where it was asked for, the lock that lives as long as the channel. */
final class LocalFile implements DiskFile {

    private final FileChannel channel;
    private final String claim;
    private final BooleanSupplier synced;
    private final Path path;
    private final ReservedSpace space;
    private @Nullable Reservation reservation;
    private boolean closed;
    private @Nullable FileLock lock;

    /** @param synced whether {@link #sync()} does anything */
    LocalFile(Path path, FileChannel channel, String claim, BooleanSupplier synced, ReservedSpace space) {
        this.path = path;
        this.space = space;
        this.claim = claim;
        this.channel = channel;
        this.synced = synced;
    }

    @Override
    public long size() throws IOException {
        return channel.size();
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        return channel.read(target, position);
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        long end = position + source.remaining();
        if (reservation != null) {
            space.use(reservation, end);
        }
        space.write(path, source.remaining(), () -> {
            while (source.hasRemaining()) {
                channel.write(source, end - source.remaining());
            }
        });
    }

    /**
     * Sets the length by writing the last byte. The JDK has no fallocate; what lies between is a hole that reads as
     * zeros and costs no time now. For cheap syncs later, the caller writes the zeros itself, off the hot path.
     */
    @Override
    public void allocate(long size) throws IOException {
        if (channel.size() < size) {
            write(ByteBuffer.allocate(1), size - 1);
        }
    }

    /** A member that does not sync holds data that does not matter, usually a test's, and reserves nothing. */
    @Override
    public boolean reserve(Path name, long from) throws IOException {
        if (lock == null) {
            throw new IllegalStateException("only a locked file can reserve space");
        }
        if (reservation != null) {
            reservation.update(name, from);
        } else if (synced.getAsBoolean()) {
            reservation = space.add(name, from);
        }
        return reservation != null;
    }

    @Override
    public void truncate(long size) throws IOException {
        if (reservation != null) {
            reservation.cancel();
        }
        channel.truncate(size);
    }

    @Override
    public void sync() throws IOException {
        if (synced.getAsBoolean()) {
            channel.force(false);
        }
    }

    @Override
    public boolean tryLock() throws IOException {
        if (lock != null) {
            return true;
        }
        try {
            lock = FileLocking.tryLock(channel);
        } catch (OverlappingFileLockException e) {
            return false; // another open file of this process holds it
        }
        if (lock != null && FileLocking.isReleasedByAnyClose()) {
            HeldLocks.locked(claim);
        }
        return lock != null;
    }

    @Override
    public void close() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        if (reservation != null) {
            space.remove(reservation);
        }
        if (lock == null) {
            HeldLocks.close(claim, channel);
        } else {
            HeldLocks.closeHolder(claim, channel);
        }
    }
}
