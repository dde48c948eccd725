package dev.quoin.api.forwarding;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StoreFiles;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A base class for a wrapper of a {@link BackendSnapshot}. It forwards each call to {@link #delegate()}.
 *
 * <p>Values are read through both {@link #get} and {@link #scan}. A wrapper that hides or adds keys also overrides
 * {@link #count}.
 */
@ConsumerType
public abstract class ForwardingBackendSnapshot implements BackendSnapshot {

    /** Creates a wrapper. */
    protected ForwardingBackendSnapshot() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract BackendSnapshot delegate();

    @Override
    public byte @Nullable [] get(Bucket bucket, byte[] key) throws BackendException {
        return delegate().get(bucket, key);
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #get} and not this method. Then it measures the value
     * that the override returns.
     */
    @Override
    public int valueBytes(Bucket bucket, byte[] key) throws BackendException {
        if (Overrides.wouldBypass(this, "valueBytes", "get")) {
            return BackendSnapshot.super.valueBytes(bucket, key);
        }
        return delegate().valueBytes(bucket, key);
    }

    @Override
    public Cursor scan(Bucket bucket, byte[] from, byte @Nullable [] to) throws BackendException {
        return delegate().scan(bucket, from, to);
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #scan} and not this method. Then it measures the values
     * that the override returns.
     */
    @Override
    public Lengths lengths(Bucket bucket) throws BackendException {
        if (Overrides.wouldBypass(this, "lengths", "scan")) {
            return BackendSnapshot.super.lengths(bucket);
        }
        return delegate().lengths(bucket);
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #get} or {@link #scan} and not this method. Then it
     * returns null, because the files do not hold what the override returns.
     */
    @Override
    public @Nullable StoreFiles files() throws BackendException {
        if (Overrides.wouldBypass(this, "files", "get", "scan")) {
            return null;
        }
        return delegate().files();
    }

    @Override
    public void forgetCached() throws BackendException {
        delegate().forgetCached();
    }

    @Override
    public void throttle(long bytes) {
        delegate().throttle(bytes);
    }

    @Override
    public long count(Bucket bucket) throws BackendException {
        return delegate().count(bucket);
    }

    @Override
    public void close() {
        delegate().close();
    }
}
