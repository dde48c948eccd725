package dev.quoin.api.forwarding;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.mvcc.Lease;
import dev.quoin.api.mvcc.LeaseExistsException;
import dev.quoin.api.mvcc.LeaseNotFoundException;
import dev.quoin.api.mvcc.LeaseTtlTooLargeException;
import dev.quoin.api.mvcc.Lessor;
import dev.quoin.api.mvcc.MvccStore;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/** A base class for a wrapper of a {@link Lessor}. It forwards each call to {@link #delegate()}. */
@ConsumerType
public abstract class ForwardingLessor implements Lessor {

    /** Creates a wrapper. */
    protected ForwardingLessor() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract Lessor delegate();

    @Override
    public Lease grant(StoreTxn txn, long id, long ttlSeconds) throws LeaseExistsException, LeaseTtlTooLargeException {
        return delegate().grant(txn, id, ttlSeconds);
    }

    @Override
    public void revoke(StoreTxn txn, MvccStore store, long id) throws LeaseNotFoundException {
        delegate().revoke(txn, store, id);
    }

    @Override
    public void checkpoint(StoreTxn txn, long id, long remainingSeconds) {
        delegate().checkpoint(txn, id, remainingSeconds);
    }

    @Override
    public long renew(long id) throws LeaseNotFoundException {
        return delegate().renew(id);
    }

    @Override
    public boolean checkpointed(long id) {
        return delegate().checkpointed(id);
    }

    @Override
    public @Nullable Lease lookup(long id) {
        return delegate().lookup(id);
    }

    @Override
    public List<ByteString> keys(long id) {
        return delegate().keys(id);
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #keys} and not this method. Then it uses that override.
     */
    @Override
    public List<ByteString> unorderedKeys(long id) {
        if (Overrides.wouldBypass(this, "unorderedKeys", "keys")) {
            return Lessor.super.unorderedKeys(id);
        }
        return delegate().unorderedKeys(id);
    }

    @Override
    public List<Lease> leases() {
        return delegate().leases();
    }

    @Override
    public void promote(long extendMillis) {
        delegate().promote(extendMillis);
    }

    @Override
    public void demote() {
        delegate().demote();
    }

    @Override
    public boolean primary() {
        return delegate().primary();
    }

    @Override
    public List<Long> expired(int limit) {
        return delegate().expired(limit);
    }

    @Override
    public List<Lease> checkpointsDue(int limit) {
        return delegate().checkpointsDue(limit);
    }
}
