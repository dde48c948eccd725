package dev.quoin.api.forwarding;

import dev.quoin.api.env.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A base class for a wrapper of a {@link DiskFile}. It forwards each call to {@link #delegate()}.
 *
 * <p>A wrapper that changes the bytes must still read zeros from the part of a file that {@link #allocate} has added
 * and nobody has written.
 */
@ConsumerType
public abstract class ForwardingDiskFile implements DiskFile {

    /** Creates a wrapper. */
    protected ForwardingDiskFile() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract DiskFile delegate();

    @Override
    public long size() throws IOException {
        return delegate().size();
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        return delegate().read(target, position);
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        delegate().write(source, position);
    }

    /** Returns a channel that appends through {@link #size} and {@link #write} of this wrapper. */
    @Override
    public final WritableByteChannel appender() throws IOException {
        return DiskFile.super.appender();
    }

    @Override
    public void allocate(long size) throws IOException {
        delegate().allocate(size);
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #size} or {@link #allocate} and not this method. Then it
     * reserves nothing, because the wrapped file may have other positions, or no zeros there.
     */
    @Override
    public boolean reserve(Path name, long from) throws IOException {
        if (Overrides.wouldBypass(this, "reserve", "size", "allocate")) {
            return false;
        }
        return delegate().reserve(name, from);
    }

    @Override
    public void truncate(long size) throws IOException {
        delegate().truncate(size);
    }

    @Override
    public void sync() throws IOException {
        delegate().sync();
    }

    @Override
    public boolean tryLock() throws IOException {
        return delegate().tryLock();
    }

    @Override
    public void close() throws IOException {
        delegate().close();
    }

    /**
     * Returns a channel that appends through {@link DiskFile#write} of any file. Use it in place of {@link DiskFile#appender}, which a
     * wrapper that does not extend this class may forward past its own {@code write}.
     */
    public static WritableByteChannel appenderOf(DiskFile file) throws IOException {
        return new ForwardingDiskFile() {
            @Override
            protected DiskFile delegate() {
                return file;
            }
        }.appender();
    }
}
