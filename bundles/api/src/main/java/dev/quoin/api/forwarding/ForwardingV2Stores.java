package dev.quoin.api.forwarding;

import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.v2store.V2Stores;
import java.io.IOException;
import org.osgi.annotation.versioning.ConsumerType;

/** A base class for a wrapper of {@link V2Stores}. It forwards each call to {@link #delegate()}. */
@ConsumerType
public abstract class ForwardingV2Stores implements V2Stores {

    /** Creates a wrapper. */
    protected ForwardingV2Stores() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract V2Stores delegate();

    @Override
    public V2Store create() {
        return delegate().create();
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #recover(StoredBytes)} and not this method. Then it uses
     * that override.
     */
    @Override
    public V2Store recover(byte[] json) throws IOException {
        if (Overrides.wouldBypass(this, "recover(byte[])", "recover(StoredBytes)")) {
            return recover(StoredBytes.of(json));
        }
        return delegate().recover(json);
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #recover(byte[])} and not this method. Then it uses that
     * override, with all JSON on the heap.
     */
    @Override
    public V2Store recover(StoredBytes json) throws IOException {
        if (Overrides.wouldBypass(this, "recover(StoredBytes)", "recover(byte[])")) {
            return V2Stores.super.recover(json);
        }
        return delegate().recover(json);
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #recover(byte[])} or {@link #recover(StoredBytes)} and
     * not this method. Then it uses that override.
     */
    @Override
    public V2Store copy(V2Store tree) throws IOException {
        if (Overrides.wouldBypass(this, "copy", "recover(byte[])", "recover(StoredBytes)")) {
            return V2Stores.super.copy(tree);
        }
        return delegate().copy(tree);
    }
}
