package dev.quoin.api.forwarding;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.api.mvcc.IndexImage;
import dev.quoin.api.mvcc.KeyRange;
import dev.quoin.api.mvcc.KvHash;
import dev.quoin.api.mvcc.Lessor;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.mvcc.MvccTxn;
import dev.quoin.api.mvcc.RangeContent;
import dev.quoin.api.mvcc.RangeResult;
import dev.quoin.api.mvcc.RunningHash;
import dev.quoin.api.mvcc.StoredWalk;
import dev.quoin.api.mvcc.WatchListener;
import dev.quoin.api.mvcc.WatchStream;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A base class for a wrapper of an {@link MvccStore}. It forwards each call to {@link #delegate()}.
 *
 * <p>A member reads keys through both {@link #range} and {@link #openRange}.
 */
@ConsumerType
public abstract class ForwardingMvccStore implements MvccStore {

    /** Creates a wrapper. */
    protected ForwardingMvccStore() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract MvccStore delegate();

    @Override
    public long revision() {
        return delegate().revision();
    }

    @Override
    public long compactRevision() {
        return delegate().compactRevision();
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
            return MvccStore.super.openRange(key, end, atRevision);
        }
        return delegate().openRange(key, end, atRevision);
    }

    @Override
    public long heapBytes() {
        return delegate().heapBytes();
    }

    @Override
    public long deletionHeapBytes(ByteString key, @Nullable ByteString end) {
        return delegate().deletionHeapBytes(key, end);
    }

    @Override
    public MvccTxn begin(StoreTxn txn) {
        return delegate().begin(txn);
    }

    @Override
    public CompletionStage<Void> compact(StoreTxn txn, long revision)
            throws CompactedException, FutureRevisionException {
        return delegate().compact(txn, revision);
    }

    @Override
    public KvHash hashKv(long revision) throws CompactedException, FutureRevisionException, IOException {
        return delegate().hashKv(revision);
    }

    @Override
    public List<KvHash> compactionHashes() {
        return delegate().compactionHashes();
    }

    @Override
    public int hash() throws IOException {
        return delegate().hash();
    }

    @Override
    public RunningHash runningHash() {
        return delegate().runningHash();
    }

    @Override
    public StoredWalk walk() {
        return delegate().walk();
    }

    @Override
    public IndexImage indexImage(BackendSnapshot pinned) {
        return delegate().indexImage(pinned);
    }

    @Override
    public void releaseIndex() {
        delegate().releaseIndex();
    }

    @Override
    public boolean indexReleased() {
        return delegate().indexReleased();
    }

    @Override
    public Lessor lessor() {
        return delegate().lessor();
    }

    @Override
    public WatchStream watch(WatchListener listener) {
        return delegate().watch(listener);
    }

    @Override
    public void close() {
        delegate().close();
    }
}
