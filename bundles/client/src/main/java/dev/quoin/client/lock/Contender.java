package dev.quoin.client.lock;

import com.google.protobuf.ByteString;
import dev.quoin.client.connection.Calls;
import dev.quoin.client.connection.DelayedTask;
import dev.quoin.client.connection.RetryPolicy;
import dev.quoin.client.keys.KeyRange;
import dev.quoin.client.keys.Txns;
import dev.quoin.client.lease.RenewedLease;
import dev.quoin.client.reconcile.Reconciler;
import dev.quoin.client.reconcile.Store;
import dev.quoin.client.watch.RevisionCheck;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The owner of one key in the queue of a lock or election. The key exists while a claim waits or holds, and is deleted afterwards.
 *
 * <p>A request whose outcome is unknown may be applied at any later time. A late deletion does no harm, because it names a create
 * revision, and the key is not written again until that revision is known to be gone. A late put can only bring back an absent
 * key, so after such a put the contender watches the key, and deletes it again, for as long as the lease lives.
 *
 * <p>During an outage it remembers releases and withdrawals, and deletes the key when the cluster returns. A caller
 * that has withdrawn its claim may claim again at once.
 */
final class Contender extends Reconciler {
    static final Status EXPIRED = Status.ABORTED.withDescription("mutex: session is expired");

    private static final Status DELETED = Status.NOT_FOUND.withDescription("the owner's key has been deleted");
    private static final Status OVERTAKEN =
            Status.ABORTED.withDescription("an earlier owner's key has returned, as it does after a restore");

    /** A lock that is released within this time needs no watcher. */
    private static final long OWN_WATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A predecessor in the same client tells of its release, so watchers are needed only for what others do to the keys. */
    private static final long LOCAL_WATCH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long POLL_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    record Deletion(long createRevision, boolean withLease, CompletableFuture<Boolean> firstOutcome) {}

    private final QueueKeys keys;
    private final RenewedLease lease;
    private final ByteString key;
    private final Contenders contenders;

    /** The contenders with the same key, including this one. */
    private final List<Contender> siblings;

    private final Set<Claim> waiting = new LinkedHashSet<>();

    /** The claims that were granted {@link #hold}. A caller that asks again and again must not fill the heap, so they are weak. */
    private final Set<Claim> granted = Collections.newSetFromMap(new WeakHashMap<>());

    private final Queue<Deletion> deletions = new ArrayDeque<>(1);
    private final KeyWatch ownWatch;
    private final KeyWatch predecessorWatch;
    private final Runnable forgetLease;
    private final DelayedTask nextPoll;

    /** The key as it was last read, or the default instance if it was absent. */
    private KeyValue entry = KeyValue.getDefaultInstance();

    /** The value of the latest claim, until a put for it is sent. */
    private @Nullable ByteString unwritten;

    private @Nullable Hold hold;
    private long holders;
    private long clusterId;
    private @Nullable Contender successor;
    private @Nullable KeyValue ahead;
    private boolean polling;
    private boolean mustRead;
    private boolean putMayArriveLate;
    private boolean revocationFailed;

    /** The lease or the client has ended under a holder, who may still be running. The key then stays until it expires. */
    private boolean leftToExpire;

    Contender(Store store, QueueKeys keys, RenewedLease lease, Contenders contenders, List<Contender> siblings) {
        super(store);
        this.keys = keys;
        this.lease = lease;
        this.contenders = contenders;
        this.siblings = siblings;
        key = keys.keyOf(lease);
        ownWatch = new KeyWatch(store, this::onOwnChange);
        predecessorWatch = new KeyWatch(store, deletedAt -> readAgain());
        nextPoll = new DelayedTask(store.transport, this::poll);
        forgetLease = lease.onEnd(this::onLeaseEnd);
    }

    boolean serves(Store view, RenewedLease other) {
        return store.isSameView(view) && lease.equals(other);
    }

    void add(Claim claim, ByteString value) {
        if (lease.done().isDone() || isClientClosing()) {
            claim.failed(EXPIRED);
            return;
        }
        waiting.add(claim);
        unwritten = value;
        schedulePoll(store.connection.settings.checkInterval.toNanos());
        wake();
    }

    void withdraw(Claim claim) {
        waiting.remove(claim);
        if (granted.remove(claim) && --holders == 0) {
            endHold(Status.CANCELLED);
        }
        wake();
    }

    private void delete(Deletion deletion) {
        if (hold != null && hold.createRevision == deletion.createRevision()) {
            endHold(DELETED);
        }
        deletions.add(deletion);
        wakeNow();
    }

    private boolean isWanted() {
        return hold != null || !waiting.isEmpty();
    }

    @Override
    protected void step() {
        if (!deletions.isEmpty()) {
            if (deletions.element().withLease() && !revocationFailed) {
                revoke(deletions.element());
            } else {
                send(deletions.element());
            }
        } else if (!isWanted()) {
            cleanUp();
        } else if (siblings.stream().allMatch(sibling -> sibling.deletions.isEmpty())) {
            if (unwritten != null && !waiting.isEmpty()) {
                put(unwritten);
            } else if (mustRead) {
                read();
            }
        }
    }

    private void cleanUp() {
        predecessorWatch.stop();
        if (leftToExpire) {
            finish();
        } else if (siblings.stream().anyMatch(Contender::isWanted)) {
            mustRead = true;
        } else if (entry.getCreateRevision() != 0) {
            delete(new Deletion(entry.getCreateRevision(), false, new CompletableFuture<>()));
        } else if (mustRead) {
            read();
        } else if (putMayArriveLate && !lease.done().isDone() && !isClientClosing()) {
            ownWatch.follow(key, 0);
        } else {
            finish();
        }
    }

    private void put(ByteString value) {
        unwritten = null;
        mustRead = false;
        List<RequestOp> look = keys.look(key, 0);
        TxnRequest txn =
                Txns.when(Txns.modifiedAt(key, entry.getModRevision()), Txns.put(key, value, lease.id())).toBuilder()
                        .addAllSuccess(look)
                        .addAllFailure(look)
                        .build();
        await(
                store.callReconciled(KVGrpc.getTxnMethod(), txn),
                response -> {
                    if (!response.getSucceeded() && unwritten == null) {
                        unwritten = value;
                    }
                    observe(response);
                },
                failure -> {
                    // Even a refused put may have been applied, as etcd does with the one that exceeds its quota.
                    mustRead = true;
                    putMayArriveLate |= RetryPolicy.isOutcomeUnknown(failure);
                    unwritten = unwritten == null ? value : unwritten;
                    var unused = retry(failure);
                });
    }

    private void read() {
        mustRead = false;
        TxnRequest txn = TxnRequest.newBuilder()
                .addAllSuccess(keys.look(key, entry.getCreateRevision()))
                .build();
        await(store.callIdempotent(KVGrpc.getTxnMethod(), txn), this::observe, failure -> {
            boolean temporary = retry(failure);
            mustRead = temporary
                    || hold != null
                    || (putMayArriveLate && !lease.done().isDone());
        });
    }

    /** Takes the response to {@link QueueKeys#look}. */
    private void observe(TxnResponse response) {
        int count = response.getResponsesCount();
        RangeResponse own = response.getResponses(count - 2).getResponseRange();
        RangeResponse newest = response.getResponses(count - 1).getResponseRange();
        resetBackoff();
        entry = own.getKvsCount() == 0 ? KeyValue.getDefaultInstance() : own.getKvs(0);
        if (hold != null && hold.createRevision != entry.getCreateRevision()) {
            endHold(DELETED);
        }
        // The response says nothing about a claim or a release that came after its request.
        if (!isWanted() || (unwritten != null && !waiting.isEmpty()) || !deletions.isEmpty()) {
            mustRead |= isWanted();
        } else if (own.getKvsCount() == 0) {
            failWaiting(EXPIRED);
        } else if (newest.getKvsCount() == 0 || newest.getKvs(0).getCreateRevision() != entry.getCreateRevision()) {
            mustRead = true;
        } else if (newest.getKvsCount() == 1
                && hold != null
                && RevisionCheck.isOtherCluster(clusterId, response.getHeader())) {
            endHold(RevisionCheck.otherCluster(clusterId, response.getHeader()));
            mustRead = true;
        } else if (newest.getKvsCount() == 1) {
            clusterId = response.getHeader().getClusterId();
            grant();
        } else {
            endHold(OVERTAKEN);
            waitFor(newest.getKvs(newest.getKvs(1).getKey().equals(key) ? 0 : 1));
            List.copyOf(waiting).forEach(Claim::queued);
        }
    }

    private void waitFor(KeyValue predecessor) {
        ahead = predecessor;
        boolean local = false;
        for (Contender other : contenders.withKey(store.prefix.concat(predecessor.getKey()))) {
            if (other.entry.getCreateRevision() == predecessor.getCreateRevision()) {
                other.successor = this;
                local = true;
            }
        }
        ownWatch.follow(key, local ? LOCAL_WATCH_NANOS : OWN_WATCH_NANOS);
        predecessorWatch.follow(predecessor.getKey(), local ? LOCAL_WATCH_NANOS : 0);
    }

    private void schedulePoll(long nanos) {
        if (!polling && !waiting.isEmpty()) {
            nextPoll.schedule(nanos);
        }
    }

    /** Reads the predecessor's key. Behind a balancer by call, a watch can stay on a stalled member while reads are answered. */
    private void poll() {
        if (waiting.isEmpty()) {
            return;
        }
        polling = true;
        KeyValue expected = ahead;
        RangeRequest request = KeyRange.ofKey(expected == null ? key : expected.getKey())
                .read()
                .setKeysOnly(true)
                .build();
        Calls.onDone(store.callIdempotent(KVGrpc.getRangeMethod(), request), (response, failure) -> {
            polling = false;
            if (failure == null || !RetryPolicy.blamesEndpoint(Status.fromThrowable(failure))) {
                waiting.forEach(Claim::memberAnswered);
                schedulePoll(store.connection.settings.checkInterval.toNanos());
            } else {
                schedulePoll(POLL_RETRY_NANOS);
            }
            if (failure == null
                    && expected != null
                    && response.getKvsList().stream()
                            .noneMatch(found -> found.getCreateRevision() == expected.getCreateRevision())) {
                readAgain();
            }
        });
    }

    private void grant() {
        predecessorWatch.stop();
        ownWatch.follow(key, OWN_WATCH_NANOS);
        if (!lease.isAlive()) {
            failWaiting(EXPIRED);
            return;
        }
        Hold current = hold != null
                ? hold
                : new Hold(
                        store,
                        lease,
                        entry,
                        deletion -> contenders.of(store, keys, lease).delete(deletion));
        hold = current;
        for (Claim claim : List.copyOf(waiting)) {
            waiting.remove(claim);
            granted.add(claim);
            holders++;
            claim.granted(current);
        }
    }

    private void send(Deletion deletion) {
        TxnRequest txn = Txns.when(Txns.createdAt(key, deletion.createRevision()), Txns.delete(key));
        await(
                store.callIdempotent(KVGrpc.getTxnMethod(), txn),
                response -> {
                    resetBackoff();
                    forget(deletion);
                    deletion.firstOutcome().complete(response.getSucceeded());
                },
                failure -> {
                    deletions.forEach(each -> each.firstOutcome().completeExceptionally(failure.asRuntimeException()));
                    if (!retry(failure) && lease.done().isDone()) {
                        forget(deletion);
                    }
                });
    }

    /** A revocation is refused if the user may not write another key of the lease. The key is then deleted by itself. */
    private void revoke(Deletion deletion) {
        await(
                lease.tryRevoke(),
                response -> {
                    forget(deletion);
                    deletion.firstOutcome().complete(true);
                },
                failure -> {
                    revocationFailed = true;
                    if (RetryPolicy.blamesEndpoint(failure)) {
                        deletion.firstOutcome().completeExceptionally(failure.asRuntimeException());
                    }
                });
    }

    private void forget(Deletion deletion) {
        deletions.remove();
        if (entry.getCreateRevision() == deletion.createRevision()) {
            // A claim that had joined the deleted key starts again.
            unwritten = unwritten == null ? entry.getValue() : unwritten;
            entry = KeyValue.getDefaultInstance();
        }
        wakeOthers();
    }

    /** Pauses after a failure, and returns whether it is temporary. If it is not, the waiting claims fail with it. */
    private boolean retry(Status failure) {
        backOff(failure);
        boolean temporary = isTemporary(failure);
        if (temporary) {
            List.copyOf(waiting).forEach(claim -> claim.retrying(failure));
        } else {
            failWaiting(failure);
        }
        return temporary;
    }

    private void onOwnChange(long deletedAt) {
        if (hold != null && deletedAt > hold.createRevision) {
            endHold(DELETED);
        }
        readAgain();
    }

    private void readAgain() {
        mustRead = true;
        wake();
    }

    private void onLeaseEnd() {
        stopHolding(lease.done()
                .handle((closed, lost) -> lost == null
                        ? Status.CANCELLED.withDescription("the owner's lease has been closed or revoked")
                        : Status.fromThrowable(lost))
                .join());
    }

    @Override
    protected void clientClosing() {
        stopHolding(Calls.CLIENT_CLOSED);
    }

    private void stopHolding(Status reason) {
        leftToExpire |= hold != null;
        endHold(reason);
        failWaiting(EXPIRED);
        wake();
    }

    private void endHold(Status reason) {
        Hold ended = hold;
        hold = null;
        holders = 0;
        granted.clear();
        if (ended != null) {
            ended.lose(reason);
        }
    }

    private void failWaiting(Status reason) {
        List<Claim> failed = List.copyOf(waiting);
        waiting.clear();
        failed.forEach(claim -> claim.failed(reason));
    }

    private void wakeOthers() {
        siblings.forEach(sibling -> sibling.wake());
        if (successor != null) {
            successor.readAgain();
            successor = null;
        }
    }

    @Override
    protected void finished() {
        stopHolding(Calls.CLIENT_CLOSED);
        deletions.forEach(each -> each.firstOutcome().completeExceptionally(Calls.CLIENT_CLOSED.asRuntimeException()));
        ownWatch.stop();
        predecessorWatch.stop();
        nextPoll.cancel();
        forgetLease.run();
        contenders.remove(store.prefix.concat(key), this);
        wakeOthers();
    }
}
