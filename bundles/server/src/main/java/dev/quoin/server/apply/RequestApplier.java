package dev.quoin.server.apply;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.api.mvcc.Lease;
import dev.quoin.api.mvcc.LeaseExistsException;
import dev.quoin.api.mvcc.LeaseNotFoundException;
import dev.quoin.api.mvcc.LeaseTtlTooLargeException;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.mvcc.MvccTxn;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.AlarmType;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.CompactionResponse;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.LeaseCheckpoint;
import dev.quoin.rpc.etcdserverpb.LeaseCheckpointRequest;
import dev.quoin.rpc.etcdserverpb.LeaseCheckpointResponse;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantResponse;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeResponse;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.server.membership.RevisionRaise;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Applies the v3 requests in the log. The effect is the same on every member, whatever its settings. */
public final class RequestApplier {

    private @Nullable AuthApplier auth;
    private final Supplier<MvccStore> store;
    private final Alarms alarms;
    private final Quota quota;
    private final Headers headers;
    private final TxnApplier txns;

    /** Whether a client of this member waits for the entry that is being applied. */
    private boolean awaited;

    private volatile @Nullable CompletableFuture<Void> compaction;

    public RequestApplier(Supplier<MvccStore> store, Alarms alarms, Quota quota, Headers headers, TxnApplier txns) {
        this.store = store;
        this.alarms = alarms;
        this.quota = quota;
        this.headers = headers;
        this.txns = txns;
    }

    /**
     * Sets the applier that authorizes every entry and applies those of the Auth service. Call it before the first entry is
     * applied.
     */
    public void authorizeWith(AuthApplier applier) {
        auth = applier;
    }

    /** See {@link AuthApplier#apply}. */
    @Nullable
    Outcome applyAuth(StoreTxn txn, InternalRaftRequest request, long index) {
        return auth == null ? null : auth.apply(txn, request, index);
    }

    /** See {@link AuthApplier#withheld}. */
    @Nullable
    Outcome withheld(InternalRaftRequest request) {
        return auth == null ? null : auth.withheld(request);
    }

    /** See {@link RevisionRaise#apply}. */
    boolean raise(StoreTxn txn, InternalRaftRequest request) {
        return RevisionRaise.apply(txn, request, store.get());
    }

    /** Applies a request; one of an unknown kind stops the member. */
    Outcome apply(StoreTxn txn, InternalRaftRequest request, boolean awaited)
            throws BackendException, UnknownEntryException {
        this.awaited = awaited;
        try {
            if (request.hasPut()) {
                return put(txn, request.getPut());
            } else if (request.hasTxn()) {
                return txn(txn, request.getTxn());
            } else if (request.hasDeleteRange()) {
                return deleteRange(txn, request.getDeleteRange());
            } else if (request.hasRange()) {
                // Old versions of etcd logged reads. This member proposes none, so no client here waits for one.
                return Outcome.NOTHING;
            } else if (request.hasCompaction()) {
                return compact(txn, request.getCompaction());
            } else if (request.hasLeaseGrant()) {
                return grant(txn, request.getLeaseGrant());
            } else if (request.hasLeaseRevoke()) {
                return revoke(txn, request.getLeaseRevoke());
            } else if (request.hasLeaseCheckpoint()) {
                return checkpoint(txn, request.getLeaseCheckpoint());
            } else if (request.hasAlarm()) {
                return alarm(txn, request.getAlarm());
            }
        } catch (MemberException e) {
            return Outcome.failed(e);
        } catch (CompactedException e) {
            return Outcome.failed(EtcdError.COMPACTED);
        } catch (FutureRevisionException e) {
            return Outcome.failed(EtcdError.FUTURE_REVISION);
        }
        throw new UnknownEntryException(request);
    }

    private Outcome alarm(StoreTxn txn, AlarmRequest request) throws MemberException, BackendException {
        return Outcome.of(alarms.apply(txn, request)
                .setHeader(headers.at(store.get().revision()))
                .build());
    }

    private Outcome put(StoreTxn storeTxn, PutRequest request) throws MemberException, BackendException {
        refuseWhenCorrupt();
        refuseWhenFull();
        boolean admitted = awaitsCompaction() || quota.admits(request);
        if (request.getLease() != 0 && store.get().lessor().lookup(request.getLease()) == null) {
            return Outcome.failed(EtcdError.LEASE_NOT_FOUND);
        }
        MvccTxn txn = store.get().begin(storeTxn);
        Outcome outcome =
                Operations.apply(txn, awaited, operations -> Outcome.of(operations.put(request, headers::at)));
        return admitted ? outcome : outcome.beyondQuota();
    }

    private Outcome txn(StoreTxn storeTxn, TxnRequest request) throws MemberException, BackendException {
        refuseWhenCorrupt();
        if (quota.cost(request) > 0) {
            refuseWhenFull();
        }
        boolean admitted = awaitsCompaction() || quota.admits(request);
        Outcome outcome = Outcome.of(txns.apply(storeTxn, request, awaited));
        return admitted ? outcome : outcome.beyondQuota();
    }

    private Outcome deleteRange(StoreTxn storeTxn, DeleteRangeRequest request)
            throws MemberException, BackendException {
        refuseWhenCorrupt();
        MvccTxn txn = store.get().begin(storeTxn);
        return Operations.apply(txn, awaited, operations -> Outcome.of(operations.deleteRange(request, headers::at)));
    }

    private Outcome compact(StoreTxn txn, CompactionRequest request)
            throws MemberException, CompactedException, FutureRevisionException {
        refuseWhenCorrupt();
        CompletionStage<Void> physical = store.get().compact(txn, request.getRevision());
        compaction = physical.toCompletableFuture();
        CompactionResponse response = CompactionResponse.newBuilder()
                .setHeader(headers.at(store.get().revision()))
                .build();
        return new Outcome(response, null, physical);
    }

    private Outcome grant(StoreTxn txn, LeaseGrantRequest request) throws MemberException {
        refuseWhenCorrupt();
        refuseWhenFull();
        boolean admitted = awaitsCompaction() || quota.admitsLease();
        Lease lease;
        try {
            lease = store.get().lessor().grant(txn, request.getID(), request.getTTL());
        } catch (LeaseExistsException e) {
            return Outcome.failed(EtcdError.LEASE_EXISTS);
        } catch (LeaseTtlTooLargeException e) {
            return Outcome.failed(EtcdError.LEASE_TTL_TOO_LARGE);
        }
        Outcome outcome = Outcome.of(LeaseGrantResponse.newBuilder()
                .setHeader(headers.at(store.get().revision()))
                .setID(lease.id())
                .setTTL(lease.ttlSeconds())
                .build());
        return admitted ? outcome : outcome.beyondQuota();
    }

    private Outcome revoke(StoreTxn txn, LeaseRevokeRequest request) throws MemberException {
        refuseWhenCorrupt();
        try {
            store.get().lessor().revoke(txn, store.get(), request.getID());
        } catch (LeaseNotFoundException e) {
            return Outcome.failed(EtcdError.LEASE_NOT_FOUND);
        }
        return Outcome.of(LeaseRevokeResponse.newBuilder()
                .setHeader(headers.at(store.get().revision()))
                .build());
    }

    private Outcome checkpoint(StoreTxn txn, LeaseCheckpointRequest request) {
        for (LeaseCheckpoint checkpoint : request.getCheckpointsList()) {
            store.get().lessor().checkpoint(txn, checkpoint.getID(), checkpoint.getRemainingTTL());
        }
        return Outcome.of(LeaseCheckpointResponse.newBuilder()
                .setHeader(headers.at(store.get().revision()))
                .build());
    }

    /**
     * Whether the quota is not checked for this entry. The member that proposed it has done so. This one may be catching up, and
     * then still holds records that the others had deleted by that time.
     */
    private boolean awaitsCompaction() {
        CompletableFuture<Void> last = compaction;
        return !awaited && last != null && !last.isDone();
    }

    /** Returns a stage that completes when the last compaction has deleted its records, or null if none has been applied. */
    public @Nullable CompletionStage<Void> lastCompaction() {
        return compaction;
    }

    private void refuseWhenFull() throws MemberException {
        if (alarms.raised(AlarmType.NOSPACE)) {
            throw new MemberException(EtcdError.NO_SPACE);
        }
    }

    private void refuseWhenCorrupt() throws MemberException {
        if (alarms.raised(AlarmType.CORRUPT)) {
            throw new MemberException(EtcdError.CORRUPT);
        }
    }
}
