package dev.quoin.client.cache;

import com.google.protobuf.ByteString;
import dev.quoin.client.connection.Backoff;
import dev.quoin.client.connection.Calls;
import dev.quoin.client.connection.DelayedTask;
import dev.quoin.client.connection.Promise;
import dev.quoin.client.connection.RetryPolicy;
import dev.quoin.client.keys.KeyRange;
import dev.quoin.client.keys.Txns;
import dev.quoin.client.lease.Leases;
import dev.quoin.client.lease.RenewedLease;
import dev.quoin.client.reconcile.Failures;
import dev.quoin.client.reconcile.Reconciler;
import dev.quoin.client.reconcile.Store;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps keys in the store on one lease. It compares them with a cache of their range, and so repairs whatever made them differ:
 * an expiry, a deletion, a restore, or one of its own writes that arrived late.
 *
 * <p>Only a key's first write takes it from another lease. Each write names the lease that it replaces, because the cache is
 * stale after an outage, and a request may arrive late.
 */
public final class Registrar extends Reconciler implements RangeCache.Observer {
    private static final Duration REVOKE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration RETRY_MAX = Duration.ofSeconds(1);
    private static final Status CLOSED =
            Status.CANCELLED.withDescription("the registration is closed, or its key was removed");

    private final Leases leases;
    private final Duration ttl;
    private final Failures failures;
    private final Entries stored;
    private final RangeCache cache;
    private final Map<ByteString, Wanted> wanted = new ConcurrentHashMap<>();

    /** The keys that may differ. */
    private final Set<ByteString> dirty = new LinkedHashSet<>();

    /** The keys whose write was refused. They wait apart, so that they hold up no other. */
    private final Set<ByteString> refused = new LinkedHashSet<>();

    /** The calls of {@link #put} that have not reached the event loop. */
    private final AtomicInteger unseenPuts = new AtomicInteger();

    private final DelayedTask retryRefused;
    private final Backoff refusals = new Backoff();
    private final CompletableFuture<Void> revoked = new CompletableFuture<>();
    private @Nullable RenewedLease lease;
    private long formerLease;

    private static final class Wanted {
        final Set<Promise<Long>> waiters = ConcurrentHashMap.newKeySet();
        ByteString value = ByteString.EMPTY;

        /** The revision at which this value was written with the current lease, or 0. */
        long written;

        /** The key's mod revision in the last response. The cache counts only when it has reached that. */
        long seen;

        /** The lease that the key has, as far as is known. */
        long holder;

        /** Whether no write can have been applied yet. */
        boolean isNew = true;

        /** The lease of the last write that succeeded; before that, the lease that the first write was to replace. */
        long replaceable;

        volatile boolean present;

        void wrote(long lease, long revision) {
            isNew = false;
            holder = lease;
            replaceable = lease;
            seen = revision;
        }

        /** The response counts until the cache has its entry, or for an absent key until the next write, which follows at once. */
        void found(RangeResponse current) {
            boolean absent = current.getKvsCount() == 0;
            holder = absent ? 0 : current.getKvs(0).getLease();
            seen = absent ? Long.MAX_VALUE : current.getKvs(0).getModRevision();
        }
    }

    public Registrar(Store store, Leases leases, KeyRange range, Duration ttl, Failures failures) {
        super(store);
        this.leases = leases;
        this.ttl = ttl;
        this.failures = failures;
        stored = new Entries(range, Entries.Limit.DEFAULT);
        cache = new RangeCache(store, stored, false, this);
        retryRefused = new DelayedTask(store.transport, () -> {
            dirty.addAll(refused);
            refused.clear();
            wake();
        });
    }

    /** Starts the registrar. Any thread may call this and the next five methods. */
    public void open() {
        start();
        cache.start();
    }

    public void put(ByteString key, ByteString value) {
        unseenPuts.incrementAndGet();
        store.transport.loop.execute(() -> {
            Wanted entry = wanted.computeIfAbsent(key, absent -> new Wanted());
            if (entry.written == 0 || !entry.value.equals(value)) {
                entry.value = value;
                writeAgain(key, entry);
            }
            unseenPuts.decrementAndGet();
        });
    }

    public void remove(ByteString key) {
        store.transport.loop.execute(() -> {
            fail(wanted.remove(key), CLOSED);
            dirty.add(key);
            wake();
        });
    }

    /** Completes with the key's mod revision when the store has its latest value. */
    public CompletableFuture<Long> registered(ByteString key) {
        Promise<Long> result = new Promise<>(() -> {});
        store.transport.loop.execute(() -> {
            Wanted entry = wanted.get(key);
            if (entry == null || isFinished()) {
                store.transport.dispatch(() -> result.fail(CLOSED.asRuntimeException()));
                return;
            }
            entry.waiters.add(result);
            Calls.onDone(result, (revision, failure) -> entry.waiters.remove(result));
            if (entry.present) {
                confirm(entry);
            }
        });
        return result;
    }

    public boolean isRegistered(ByteString key) {
        Wanted entry = wanted.get(key);
        return entry != null && unseenPuts.get() == 0 && entry.present;
    }

    public void close() {
        submit(this::finish);
        Calls.awaitQuietly(revoked, REVOKE_TIMEOUT);
    }

    @Override
    protected void step() {
        // The listing comes first, so that a user without permission on the keys takes no lease.
        while (stored.revision() != 0 && !dirty.isEmpty()) {
            ByteString key = dirty.iterator().next();
            dirty.remove(key);
            Wanted entry = wanted.get(key);
            KeyValue found = stored.get(key);
            if (entry == null && found != null && isOwn(found.getLease())) {
                TxnRequest txn = Txns.when(Txns.modifiedAt(key, found.getModRevision()), Txns.delete(key));
                await(
                        store.callIdempotent(KVGrpc.getTxnMethod(), txn),
                        response -> resetBackoff(),
                        failure -> retry(key, failure));
                return;
            } else if (entry != null && needsWrite(key, entry, found)) {
                write(key, entry);
                return;
            }
        }
    }

    private boolean isOwn(long id) {
        return id != 0 && (id == formerLease || (lease != null && id == lease.id()));
    }

    private boolean needsWrite(ByteString key, Wanted entry, @Nullable KeyValue found) {
        boolean cacheIsBehind = stored.revision() < entry.seen;
        if (!cacheIsBehind) {
            entry.holder = found == null ? 0 : found.getLease();
        }
        if (!entry.isNew && entry.holder != 0 && entry.holder != entry.replaceable && !isOwn(entry.holder)) {
            entry.present = false;
            // Two registrations that took a key back from each other would never stop writing.
            failures.report(
                    Status.ALREADY_EXISTS.withDescription("another lease has taken over the key " + KeyRange.quoted(key)
                            + "; it is registered again when that lease ends. Give each instance its own key"));
            return false;
        } else if (entry.written == 0 || lease == null) {
            return true;
        } else if (cacheIsBehind) {
            return false;
        } else if (found != null
                && found.getLease() == lease.id()
                && found.getValue().equals(entry.value)) {
            entry.written = found.getModRevision();
            confirm(entry);
            return false;
        }
        entry.present = false;
        return true;
    }

    private void write(ByteString key, Wanted entry) {
        RenewedLease used = lease;
        if (used == null) {
            await(
                    leases.grant(ttl),
                    granted -> {
                        lease = granted;
                        dirty.add(key);
                        var unused = granted.onEnd(() -> onLeaseEnd(granted));
                    },
                    failure -> retry(key, failure));
            return;
        }
        ByteString value = entry.value;
        TxnRequest txn = Txns.when(Txns.hasLease(key, entry.holder), Txns.put(key, value, used.id())).toBuilder()
                .addFailure(Txns.read(KeyRange.ofKey(key).read()))
                .build();
        await(
                store.callReconciled(KVGrpc.getTxnMethod(), txn),
                response -> {
                    if (!response.getSucceeded()) {
                        // After a restore the cache is ahead of the store, and misleads each attempt until it has
                        // listed again.
                        backOff(RETRY_MAX);
                        entry.found(response.getResponses(0).getResponseRange());
                        writeAgain(key, entry);
                        return;
                    }
                    resetBackoff();
                    entry.wrote(used.id(), response.getHeader().getRevision());
                    if (used.equals(lease) && value.equals(entry.value)) {
                        entry.written = entry.seen;
                        confirm(entry);
                    }
                },
                failure -> {
                    if (entry.isNew && RetryPolicy.isOutcomeUnknown(failure)) {
                        entry.isNew = false;
                        entry.replaceable = entry.holder;
                    }
                    if (failure.getCode() == Status.Code.NOT_FOUND) {
                        used.close();
                        backOff(failure);
                    } else {
                        retry(key, failure);
                    }
                });
    }

    private void onLeaseEnd(RenewedLease ended) {
        if (!isFinished()) {
            // It is not revoked: if the server still has it, the keys move to the next lease without an interruption.
            formerLease = ended.id();
            lease = null;
            failures.report(
                    Status.NOT_FOUND.withDescription("the lease has expired or was revoked; the keys get a new one"));
            wanted.forEach(this::writeAgain);
        }
    }

    private void writeAgain(ByteString key, Wanted entry) {
        entry.written = 0;
        entry.present = false;
        dirty.add(key);
        wake();
    }

    private void retry(ByteString key, Status failure) {
        failures.report(failure);
        if (isTemporary(failure)) {
            dirty.add(key);
            backOff(failure);
        } else {
            fail(wanted.get(key), failure);
            refused.add(key);
            retryRefused.schedule(refusals.nextNanos(Backoff.longestAfter(failure)));
        }
    }

    private void confirm(Wanted entry) {
        entry.present = true;
        long revision = entry.written;
        entry.waiters.forEach(waiter -> store.transport.dispatch(() -> waiter.deliver(revision)));
        entry.waiters.clear();
        recovered();
    }

    private void fail(@Nullable Wanted entry, Status reason) {
        if (entry != null) {
            entry.waiters.forEach(waiter -> store.transport.dispatch(() -> waiter.fail(reason.asRuntimeException())));
            entry.waiters.clear();
        }
    }

    @Override
    public void changed(List<Change> changes, boolean listed) {
        for (Change change : changes) {
            KeyValue current = change.current();
            if (wanted.containsKey(change.key()) || (current != null && isOwn(current.getLease()))) {
                dirty.add(change.key());
            }
        }
        if (listed) {
            wanted.values().forEach(entry -> entry.seen = 0);
            dirty.addAll(wanted.keySet());
        }
        wake();
    }

    @Override
    public void recovered() {
        if (refused.isEmpty() && dirty.isEmpty() && cache.isFollowing()) {
            refusals.reset();
            failures.recovered();
        }
    }

    @Override
    public void failed(Status reason, boolean temporary) {
        failures.report(reason);
        if (!temporary && stored.revision() == 0) {
            wanted.values().forEach(entry -> fail(entry, reason));
        }
    }

    @Override
    protected void finished() {
        cache.close();
        retryRefused.cancel();
        wanted.values().forEach(entry -> fail(entry, CLOSED));
        wanted.clear();
        if (lease == null) {
            revoked.complete(null);
        } else {
            Calls.onDone(lease.revoke(), (response, failure) -> revoked.complete(null));
        }
    }
}
