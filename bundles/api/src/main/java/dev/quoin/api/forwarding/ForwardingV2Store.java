package dev.quoin.api.forwarding;

import dev.quoin.api.env.ByteSource;
import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Growth;
import dev.quoin.api.v2store.V2Node;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.api.v2store.V2Watch;
import dev.quoin.api.v2store.V2Watcher;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/** A base class for a wrapper of a {@link V2Store}. It forwards each call to {@link #delegate()}. */
@ConsumerType
public abstract class ForwardingV2Store implements V2Store {

    /** Creates a wrapper. */
    protected ForwardingV2Store() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract V2Store delegate();

    @Override
    public long index() {
        return delegate().index();
    }

    @Override
    public V2Event get(String path, boolean recursive, boolean sorted) throws V2Exception {
        return delegate().get(path, recursive, sorted);
    }

    @Override
    public V2Event set(String path, boolean directory, String value, long expirationNanos, boolean refresh)
            throws V2Exception {
        return delegate().set(path, directory, value, expirationNanos, refresh);
    }

    @Override
    public V2Event update(String path, String value, long expirationNanos, boolean refresh) throws V2Exception {
        return delegate().update(path, value, expirationNanos, refresh);
    }

    @Override
    public V2Event create(String path, boolean directory, String value, boolean unique, long expirationNanos)
            throws V2Exception {
        return delegate().create(path, directory, value, unique, expirationNanos);
    }

    @Override
    public V2Event compareAndSwap(
            String path, String previousValue, long previousIndex, String value, long expirationNanos, boolean refresh)
            throws V2Exception {
        return delegate().compareAndSwap(path, previousValue, previousIndex, value, expirationNanos, refresh);
    }

    @Override
    public V2Event delete(String path, boolean directory, boolean recursive) throws V2Exception {
        return delegate().delete(path, directory, recursive);
    }

    @Override
    public V2Event compareAndDelete(String path, String previousValue, long previousIndex) throws V2Exception {
        return delegate().compareAndDelete(path, previousValue, previousIndex);
    }

    @Override
    public void expire(long nowNanos) {
        delegate().expire(nowNanos);
    }

    @Override
    public boolean hasExpiring() {
        return delegate().hasExpiring();
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #snapshot} and not this method. Then it uses that
     * override.
     */
    @Override
    public byte[] save() {
        if (Overrides.wouldBypass(this, "save", "snapshot")) {
            try {
                return snapshot().toByteArray();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return delegate().save();
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #save} and not this method. Then it uses that override,
     * with all JSON on the heap.
     */
    @Override
    public ByteSource snapshot() {
        if (Overrides.wouldBypass(this, "snapshot", "save")) {
            return V2Store.super.snapshot();
        }
        return delegate().snapshot();
    }

    @Override
    public byte[] statistics() {
        return delegate().statistics();
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #hasExpiring} and not this method. Then it uses that
     * override.
     */
    @Override
    public boolean hasExpired(long nowNanos) {
        if (Overrides.wouldBypass(this, "hasExpired", "hasExpiring")) {
            return V2Store.super.hasExpired(nowNanos);
        }
        return delegate().hasExpired(nowNanos);
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #get} and not this method. Then it uses that override.
     */
    @Override
    public @Nullable V2Node peek(String path) {
        if (Overrides.wouldBypass(this, "peek", "get")) {
            return V2Store.super.peek(path);
        }
        return delegate().peek(path);
    }

    @Override
    public V2Watch watch(String path, boolean recursive, boolean stream, long since, V2Watcher watcher)
            throws V2Exception {
        return delegate().watch(path, recursive, stream, since, watcher);
    }

    @Override
    public void endWatches() {
        delegate().endWatches();
    }

    @Override
    public long bytes() {
        return delegate().bytes();
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #bytes} and not this method. Then it uses that override.
     */
    @Override
    public long heapBytes() {
        if (Overrides.wouldBypass(this, "heapBytes", "bytes")) {
            return V2Store.super.heapBytes();
        }
        return delegate().heapBytes();
    }

    @Override
    public long historyHeapBytes() {
        return delegate().historyHeapBytes();
    }

    @Override
    public V2Growth growth(String path, String value, boolean unique) {
        return delegate().growth(path, value, unique);
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #get} and not this method. Then it uses that override.
     */
    @Override
    public int childCount(String path) {
        if (Overrides.wouldBypass(this, "childCount", "get")) {
            return V2Store.super.childCount(path);
        }
        return delegate().childCount(path);
    }
}
