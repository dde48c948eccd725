package dev.quoin.api.forwarding;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.api.mvcc.KeyRange;
import dev.quoin.api.mvcc.MvccTxn;
import dev.quoin.api.mvcc.RangeContent;
import dev.quoin.api.mvcc.RangeResult;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A base class for a wrapper of an {@link MvccTxn}. It forwards each call to {@link #delegate()}.
 *
 * <p>The changes that reach a member in a snapshot pass no transaction. To follow all changes, use {@link
 * dev.quoin.api.mvcc.MvccStore#watch}.
 */
@ConsumerType
public abstract class ForwardingMvccTxn implements MvccTxn {

    /** Creates a wrapper. */
    protected ForwardingMvccTxn() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract MvccTxn delegate();

    @Override
    public long put(ByteString key, ByteString value, long lease) {
        return delegate().put(key, value, lease);
    }

    @Override
    public long deleteRange(ByteString key, @Nullable ByteString end) {
        return delegate().deleteRange(key, end);
    }

    @Override
    public RangeResult range(
            ByteString key, @Nullable ByteString end, long atRevision, long limit, RangeContent content)
            throws CompactedException, FutureRevisionException, BackendException {
        return delegate().range(key, end, atRevision, limit, content);
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #range} and not this method. Then it uses that override,
     * which reads the whole range at once.
     */
    @Override
    public KeyRange openRange(ByteString key, @Nullable ByteString end, long atRevision)
            throws CompactedException, FutureRevisionException, BackendException {
        if (Overrides.wouldBypass(this, "openRange", "range")) {
            return MvccTxn.super.openRange(key, end, atRevision);
        }
        return delegate().openRange(key, end, atRevision);
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #range} and not this method. Then it uses that override.
     */
    @Override
    public @Nullable KeyValue get(ByteString key) throws BackendException {
        if (Overrides.wouldBypass(this, "get", "range")) {
            try {
                return range(key, null, 0, 1, RangeContent.KEYS_AND_VALUES).keyValues().stream()
                        .findFirst()
                        .orElse(null);
            } catch (CompactedException | FutureRevisionException e) {
                throw new IllegalStateException("the current revision cannot be read", e);
            }
        }
        return delegate().get(key);
    }

    @Override
    public long revision() {
        return delegate().revision();
    }

    @Override
    public List<KeyValue> changes() {
        return delegate().changes();
    }

    @Override
    public void end() {
        delegate().end();
    }
}
