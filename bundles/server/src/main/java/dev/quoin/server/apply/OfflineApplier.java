package dev.quoin.server.apply;

import com.google.protobuf.ByteString;
import dev.quoin.api.auth.AuthOptions;
import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.auth.AuthStores;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.mvcc.MvccOptions;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.mvcc.MvccStores;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.server.access.policy.Authorizer;
import dev.quoin.server.membership.EtcdRelease;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.RevisionRaise;
import dev.quoin.server.membership.Version;
import dev.quoin.server.membership.VersionState;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Applies {@link ArchivedEntries} to a copy of a snapshot, outside a member, with the member's appliers. One thread. */
public final class OfflineApplier implements AutoCloseable {

    /** The minimum TTL of a member with the default election time-out. */
    private static final long LEASE_TTL_SECONDS_MIN = 2;

    private static final int COMPACTION_BATCH = 10_000;

    /**
     * The log does not record the member's options. With these a restored member loses nothing: its next compaction drops any tombstone kept
     * here, and it raises a lease to its own minimum TTL. No hash depends on them.
     */
    private static final MvccOptions OPTIONS =
            new MvccOptions(COMPACTION_BATCH, 0, LEASE_TTL_SECONDS_MIN, true, false, true);

    private final StateStore store;
    private final MvccStores stores;
    private final AuthStore auth;
    private final Membership membership;
    private final RequestApplier requests;
    private final V2Applier v2;
    private MvccStore keyValues;
    private boolean raised;
    private CompletionStage<Void> compacted = CompletableFuture.completedFuture(null);

    /** @param tree an empty one; it takes the cluster version */
    public OfflineApplier(StateStore store, MvccStores stores, AuthStores auths, V2Store tree) throws IOException {
        this.store = store;
        this.stores = stores;
        membership = new Membership(() -> tree);
        String version =
                VersionState.storedVersion(store).map(Version::toString).orElse("");
        membership.versions().setOwn(EtcdRelease.of(version).orElse(EtcdRelease.V3_4));
        Alarms alarms = new Alarms(() -> membership.appliesFrom(CompatibilityLevel.V3_5));
        alarms.load(store);
        v2 = new V2Applier(() -> tree, membership);
        auth = auths.open(store, AuthOptions.DEFAULTS);
        keyValues = stores.open(store, OPTIONS);
        Headers headers = new Headers(0, 0, () -> 0);
        TxnApplier txns =
                new TxnApplier(this::keyValues, headers, () -> membership.appliesFrom(CompatibilityLevel.V3_7));
        // A quota changes no state by itself: the alarm that it raises is in the log.
        requests = new RequestApplier(this::keyValues, alarms, new Quota(-1, () -> false, () -> 0), headers, txns);
        Authorizer authorizer = new Authorizer(auth, () -> keyValues.lessor(), false, membership::appliesFrom);
        requests.authorizeWith(new AuthApplier(authorizer, () -> headers.at(0)));
    }

    public MvccStore keyValues() {
        return keyValues;
    }

    /** Applies an entry, and returns its v3 request, which is empty if it has none. */
    public InternalRaftRequest apply(StoreTxn txn, long index, ByteString data) throws IOException {
        try {
            byte[] bytes = data.toByteArray();
            if (bytes.length == 0) {
                return InternalRaftRequest.getDefaultInstance();
            }
            if (EntryCodec.isV2(bytes)) {
                v2.apply(txn, Request.parseFrom(bytes), index);
                return InternalRaftRequest.getDefaultInstance();
            }
            InternalRaftRequest request = EntryApplier.parse(bytes);
            if (RevisionRaise.isEntry(request)) {
                raised = requests.raise(txn, request);
            } else if (!EntryApplier.applyMembership(membership, txn, request)
                    && !request.hasRange()
                    && requests.applyAuth(txn, request, index) == null) {
                Outcome outcome = requests.apply(txn, request, false);
                compacted = Objects.requireNonNullElse(outcome.physical(), compacted);
            }
            return request;
        } catch (UnknownEntryException e) {
            throw new IOException(
                    "cannot apply entry " + index + "; use the release of the cluster: " + e.getMessage(), e);
        }
    }

    /** Whether the last entry has raised the revision. The caller must then end its transaction, and call {@link #reopen}. */
    public boolean mustReopen() {
        return raised;
    }

    public void reopen() throws IOException {
        raised = false;
        compacted.toCompletableFuture().join();
        keyValues.close();
        keyValues = stores.open(store, OPTIONS);
    }

    /** The state after the last entry, which has this index, once its compactions are complete. Outside a transaction. */
    public BackendSnapshot pin(long index) throws IOException {
        compacted.toCompletableFuture().join();
        StoreTxn txn = store.begin();
        ConsistentIndex.write(txn, index);
        txn.end();
        return store.pin();
    }

    @Override
    public void close() {
        auth.close();
        keyValues.close();
    }
}
