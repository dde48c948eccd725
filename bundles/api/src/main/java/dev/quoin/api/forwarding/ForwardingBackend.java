package dev.quoin.api.forwarding;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.WriteBatch;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A base class for a wrapper of an open {@link Backend}. It forwards each call to {@link #delegate()}.
 *
 * <p>A wrapper that changes values does so in {@link #apply}, and returns a {@link ForwardingBackendSnapshot} that
 * changes them back. If it makes them longer, it lowers {@link #valueBytesMax}.
 */
@ConsumerType
public abstract class ForwardingBackend implements Backend {

    /** Creates a wrapper. */
    protected ForwardingBackend() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract Backend delegate();

    @Override
    public void apply(WriteBatch batch, Durability durability) throws BackendException {
        delegate().apply(batch, durability);
    }

    @Override
    public void sync() throws BackendException {
        delegate().sync();
    }

    @Override
    public BackendSnapshot snapshot() throws BackendException {
        return delegate().snapshot();
    }

    @Override
    public int valueBytesMax() {
        return delegate().valueBytesMax();
    }

    @Override
    public int batchBytesMin() {
        return delegate().batchBytesMin();
    }

    @Override
    public long sizeOnDisk() {
        return delegate().sizeOnDisk();
    }

    @Override
    public long sizeInUse() {
        return delegate().sizeInUse();
    }

    @Override
    public void reclaim() {
        delegate().reclaim();
    }

    @Override
    public void close() throws BackendException {
        delegate().close();
    }
}
