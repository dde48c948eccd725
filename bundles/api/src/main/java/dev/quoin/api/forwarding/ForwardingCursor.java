package dev.quoin.api.forwarding;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import org.osgi.annotation.versioning.ConsumerType;

/** A base class for a wrapper of a {@link BackendSnapshot.Cursor}. It forwards each call to {@link #delegate()}. */
@ConsumerType
public abstract class ForwardingCursor implements BackendSnapshot.Cursor {

    /** Creates a wrapper. */
    protected ForwardingCursor() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract BackendSnapshot.Cursor delegate();

    @Override
    public boolean next() throws BackendException {
        return delegate().next();
    }

    @Override
    public byte[] key() {
        return delegate().key();
    }

    @Override
    public byte[] value() {
        return delegate().value();
    }

    @Override
    public void close() {
        delegate().close();
    }
}
