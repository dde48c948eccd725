package dev.quoin.server.offline;

import com.google.protobuf.ByteString;
import dev.quoin.api.auth.AuthStores;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.mvcc.MvccStores;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.server.apply.OfflineApplier;
import dev.quoin.server.snapshot.ImageImport;
import java.io.IOException;

/** A copy of a snapshot, to which entries of an archive or a WAL are applied. The methods are those of {@link OfflineApplier}. One thread. */
public final class Replay implements AutoCloseable {
    private final OfflineApplier applier;

    private Replay(OfflineApplier applier) {
        this.applier = applier;
    }

    /** Copies the snapshot into an empty store, which the caller closes afterwards. The tree must be empty too. */
    public static Replay of(BackendSnapshot base, StateStore store, MvccStores stores, AuthStores auths, V2Store tree)
            throws IOException {
        ImageImport.copy(base, store);
        return new Replay(new OfflineApplier(store, stores, auths, tree));
    }

    public MvccStore keyValues() {
        return applier.keyValues();
    }

    public InternalRaftRequest apply(StoreTxn txn, long index, ByteString data) throws IOException {
        return applier.apply(txn, index, data);
    }

    public boolean mustReopen() {
        return applier.mustReopen();
    }

    public void reopen() throws IOException {
        applier.reopen();
    }

    public BackendSnapshot pin(long index) throws IOException {
        return applier.pin(index);
    }

    @Override
    public void close() {
        applier.close();
    }
}
