package dev.quoin.api.forwarding;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A base class for a wrapper of the {@link Disk}. It forwards each call to {@link #delegate()}.
 *
 * <p>To change the bytes of files, return a {@link ForwardingDiskFile} from {@link #create}, {@link #open} and {@link
 * #openReadOnly}.
 */
@ConsumerType
public abstract class ForwardingDisk implements Disk {

    /** Creates a wrapper. */
    protected ForwardingDisk() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract Disk delegate();

    @Override
    public boolean exists(Path path) {
        return delegate().exists(path);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return delegate().list(directory);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        delegate().createDirectories(directory);
    }

    @Override
    public DiskFile create(Path file) throws IOException {
        return delegate().create(file);
    }

    @Override
    public DiskFile open(Path file) throws IOException {
        return delegate().open(file);
    }

    @Override
    public DiskFile openReadOnly(Path file) throws IOException {
        return delegate().openReadOnly(file);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        delegate().rename(from, to);
    }

    @Override
    public void link(Path file, Path second) throws IOException {
        delegate().link(file, second);
    }

    @Override
    public void delete(Path path) throws IOException {
        delegate().delete(path);
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #delete} and not this method. Then it uses that override.
     */
    @Override
    public void discard(Path path) throws IOException {
        if (Overrides.wouldBypass(this, "discard", "delete")) {
            Disk.super.discard(path);
        } else {
            delegate().discard(path);
        }
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        delegate().syncDirectory(directory);
    }

    @Override
    public long usableBytes(Path path) throws IOException {
        return delegate().usableBytes(path);
    }

    @Override
    public void withReservedSpace(Path path, long bytes, Write write) throws IOException {
        delegate().withReservedSpace(path, bytes, write);
    }
}
