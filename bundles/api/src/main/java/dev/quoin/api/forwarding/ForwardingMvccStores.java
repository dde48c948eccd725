package dev.quoin.api.forwarding;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.mvcc.MvccOptions;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.mvcc.MvccStores;
import java.io.IOException;
import java.nio.channels.ReadableByteChannel;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A base class for a wrapper of {@link MvccStores}. It forwards each call to {@link #delegate()}.
 *
 * <p>A member calls all three methods. Override the one with two parameters in any case, and the others to keep a large
 * store's start fast.
 */
@ConsumerType
public abstract class ForwardingMvccStores implements MvccStores {

    /** Creates a wrapper. */
    protected ForwardingMvccStores() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract MvccStores delegate();

    @Override
    public MvccStore open(StateStore store, MvccOptions options) throws IOException {
        return delegate().open(store, options);
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #open(StateStore, MvccOptions)} and not this method. Then
     * it uses that override, which reads all records in place of the saved index.
     */
    @Override
    public MvccStore open(StateStore store, MvccOptions options, ReadableByteChannel index) throws IOException {
        if (Overrides.wouldBypass(
                this, "open(StateStore, MvccOptions, ReadableByteChannel)", "open(StateStore, MvccOptions)")) {
            return MvccStores.super.open(store, options, index);
        }
        return delegate().open(store, options, index);
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #open(StateStore, MvccOptions)} and not this method. Then
     * it uses that override, which reads the records a second time.
     */
    @Override
    public MvccStore open(StateStore store, MvccOptions options, BackendSnapshot records) throws IOException {
        if (Overrides.wouldBypass(
                this, "open(StateStore, MvccOptions, BackendSnapshot)", "open(StateStore, MvccOptions)")) {
            return MvccStores.super.open(store, options, records);
        }
        return delegate().open(store, options, records);
    }
}
