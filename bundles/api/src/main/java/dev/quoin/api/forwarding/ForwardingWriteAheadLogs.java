package dev.quoin.api.forwarding;

import dev.quoin.api.wal.SalvagedLog;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.api.wal.WriteAheadLogs;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A base class for a wrapper of {@link WriteAheadLogs}. It forwards each call to {@link #delegate()}.
 *
 * <p>To see the entries, return a {@link ForwardingWriteAheadLog} from {@link #create} and {@link #open}. A wrapper
 * that changes them also changes them back in {@link #salvage}, which reads a log without opening it.
 */
@ConsumerType
public abstract class ForwardingWriteAheadLogs implements WriteAheadLogs {

    /** Creates a wrapper. */
    protected ForwardingWriteAheadLogs() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract WriteAheadLogs delegate();

    @Override
    public boolean exists(Path directory) throws IOException {
        return delegate().exists(directory);
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #lock} and not this method. Then it uses that override.
     */
    @Override
    public void checkUnused(Path directory) throws IOException {
        if (Overrides.wouldBypass(this, "checkUnused", "lock")) {
            lock(directory).close();
        } else {
            delegate().checkUnused(directory);
        }
    }

    /** Forwards the call. If the subclass overrides {@link #checkUnused} and not this method, it calls that override first. */
    @Override
    public Closeable lock(Path directory) throws IOException {
        if (Overrides.wouldBypass(this, "lock", "checkUnused")) {
            checkUnused(directory);
        }
        return delegate().lock(directory);
    }

    @Override
    public WriteAheadLog create(Path directory, byte[] metadata) throws IOException {
        return delegate().create(directory, metadata);
    }

    @Override
    public WriteAheadLog open(Path directory, SnapshotMark from) throws IOException {
        return delegate().open(directory, from);
    }

    @Override
    public List<SnapshotMark> marks(Path directory) throws IOException {
        return delegate().marks(directory);
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #marks} and not this method. Then it uses that override.
     */
    @Override
    public Optional<SnapshotMark> newestMark(Path directory) throws IOException {
        if (Overrides.wouldBypass(this, "newestMark", "marks")) {
            return marks(directory).stream().reduce((older, newer) -> newer);
        }
        return delegate().newestMark(directory);
    }

    @Override
    public SalvagedLog salvage(Path directory, SnapshotMark from) throws IOException {
        return delegate().salvage(directory, from);
    }

    @Override
    public void beginAnew(Path directory, SnapshotMark from, SnapshotMark snapshot) throws IOException {
        delegate().beginAnew(directory, from, snapshot);
    }

    @Override
    public void beginBehind(Path directory, SnapshotMark from, SnapshotMark snapshot) throws IOException {
        delegate().beginBehind(directory, from, snapshot);
    }
}
