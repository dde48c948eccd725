package dev.quoin.mvcc.lease;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.CorruptRecordException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.env.Clock;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.mvcc.Lease;
import dev.quoin.api.mvcc.LeaseExistsException;
import dev.quoin.api.mvcc.LeaseNotFoundException;
import dev.quoin.api.mvcc.LeaseTtlTooLargeException;
import dev.quoin.api.mvcc.Lessor;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.mvcc.MvccTxn;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The leases of one member in memory, written through to the store.
 *
 * <p>Invariants, under the table's lock: a key is in {@link #holders} exactly if it is among the keys of that lease; while
 * primary every lease has one entry in {@link #expiries} that is not later than its expiry (or, once it was handed out as
 * expired, the retry time); while not primary both schedules are empty and every expiry is {@link HeldLease#FOREVER}.
 */
public final class LeaseTable implements Lessor {

    /** Longest time to live that can be asked for. */
    public static final long TTL_SECONDS_MAX = 9_000_000_000L;

    private static final long MICROS_PER_SECOND = 1_000_000;
    private static final long RETRY_MICROS = 3 * MICROS_PER_SECOND;
    private static final long CHECKPOINT_SECONDS = 300;

    /** Heap of a lease: the object, its set of keys, and its entries in the table and in both schedules. */
    private static final int LEASE_BYTES = 400;

    /** Heap of an attached key beside its bytes: the copy, and its entries in two hash tables. */
    private static final int ATTACHMENT_BYTES = 136;

    private final AtomicLong heapBytes = new AtomicLong();
    private final Clock clock;
    private final LeaseMeters meters;
    private final long minTtlSeconds;
    private final boolean storesCheckpoints;

    private final Map<Long, HeldLease> leases = new HashMap<>();

    /** Read without the lock, for each put. */
    private final Map<ByteString, HeldLease> holders = new ConcurrentHashMap<>();

    private final LeaseSchedule expiries = new LeaseSchedule();
    private final LeaseSchedule checkpoints = new LeaseSchedule();

    private boolean primary;

    /**
     * @param minTtlSeconds least time to live; shorter ones are raised to it, at the grant and when loaded
     * @param storesCheckpoints whether a checkpoint outlives a restart
     */
    public LeaseTable(Clock clock, Meters meters, long minTtlSeconds, boolean storesCheckpoints) {
        this.storesCheckpoints = storesCheckpoints;
        this.clock = clock;
        this.meters = new LeaseMeters(meters);
        this.minTtlSeconds = minTtlSeconds;
    }

    /** Reads the stored leases into an empty table; their keys are then attached by the caller. */
    public synchronized void load(StateStore store) throws BackendException {
        try (BackendSnapshot snapshot = store.pin();
                BackendSnapshot.Cursor cursor = snapshot.scan(Bucket.LEASE, new byte[0], null)) {
            while (cursor.next()) {
                dev.quoin.rpc.leasepb.Lease stored = dev.quoin.rpc.leasepb.Lease.parseFrom(cursor.value());
                long ttl = Math.max(stored.getTTL(), minTtlSeconds);
                leases.put(stored.getID(), new HeldLease(stored.getID(), ttl, stored.getRemainingTTL()));
                heapBytes.addAndGet(LEASE_BYTES);
            }
        } catch (InvalidProtocolBufferException e) {
            throw new CorruptRecordException(Bucket.LEASE, "not a lease: " + e.getMessage());
        }
    }

    @Override
    public synchronized Lease grant(StoreTxn txn, long id, long ttlSeconds)
            throws LeaseExistsException, LeaseTtlTooLargeException {
        if (id == 0) {
            throw new IllegalArgumentException("lease id 0 stands for no lease");
        }
        if (ttlSeconds > TTL_SECONDS_MAX) {
            throw new LeaseTtlTooLargeException();
        }
        if (leases.containsKey(id)) {
            throw new LeaseExistsException();
        }
        HeldLease lease = new HeldLease(id, Math.max(ttlSeconds, minTtlSeconds), 0);
        leases.put(id, lease);
        heapBytes.addAndGet(LEASE_BYTES);
        lease.store(txn);
        long now = nowMicros();
        if (primary) {
            lease.restart(now, 0);
            schedule(lease, now);
        }
        meters.granted.increment();
        meters.ttlSeconds.observe((double) lease.ttlSeconds);
        return lease.asOf(now);
    }

    @Override
    public void revoke(StoreTxn txn, MvccStore store, long id) throws LeaseNotFoundException {
        List<ByteString> keys;
        synchronized (this) {
            keys = held(id).keys();
        }
        sort(keys);
        // The lock is not held while keys are deleted: deleting detaches them one by one.
        MvccTxn deletion = store.begin(txn);
        for (ByteString key : keys) {
            deletion.deleteRange(key, null);
        }
        synchronized (this) {
            HeldLease lease = leases.remove(id);
            if (lease != null) {
                lease.keys().forEach(this::detach);
                heapBytes.addAndGet(-LEASE_BYTES);
                expiries.remove(lease.expiry);
                checkpoints.remove(lease.checkpoint);
            }
        }
        txn.delete(Bucket.LEASE, HeldLease.storedKey(id));
        deletion.end();
        meters.revoked.increment();
    }

    @Override
    public synchronized void checkpoint(StoreTxn txn, long id, long remainingSeconds) {
        HeldLease lease = leases.get(id);
        if (lease == null) {
            return;
        }
        lease.checkpointSeconds = remainingSeconds;
        if (remainingSeconds > 0 && lease.checkpointsUnapplied > 0) {
            lease.checkpointsUnapplied--;
        }
        // A run with other flags may have stored the checkpoint that is cleared.
        if (storesCheckpoints || remainingSeconds == 0) {
            lease.store(txn);
        }
        if (primary) {
            scheduleCheckpoint(lease, nowMicros());
        }
    }

    /**
     * Attaches a key to a lease, and detaches it from its previous lease.
     *
     * @param id the lease's ID, or 0 for no lease
     * @return false if there is no such lease; the key then has no lease
     */
    public synchronized boolean attach(long id, ByteString key) {
        detach(key);
        if (id == 0) {
            return true;
        }
        HeldLease lease = leases.get(id);
        if (lease == null) {
            return false;
        }
        lease.attach(key);
        holders.put(key, lease);
        heapBytes.addAndGet(attachmentBytes(key));
        return true;
    }

    /** Detaches a key from its lease, if it has one. */
    public void detach(ByteString key) {
        if (!holders.containsKey(key)) {
            return;
        }
        synchronized (this) {
            HeldLease lease = holders.remove(key);
            if (lease != null) {
                lease.detach(key);
                heapBytes.addAndGet(-attachmentBytes(key));
            }
        }
    }

    /** An attachment counts twice, because two tables exist while a snapshot replaces the store. */
    private static long attachmentBytes(ByteString key) {
        return 2L * (ATTACHMENT_BYTES + key.size());
    }

    /** An estimate of the heap that the leases and their keys take. */
    public long heapBytes() {
        return heapBytes.get();
    }

    /** Returns the ID of the lease that a key is attached to, or 0. */
    public long leaseOf(ByteString key) {
        HeldLease lease = holders.get(key);
        return lease == null ? 0 : lease.id;
    }

    @Override
    public synchronized long renew(long id) throws LeaseNotFoundException {
        if (!primary) {
            return -1;
        }
        HeldLease lease = held(id);
        long now = nowMicros();
        long before = lease.expiryMicros;
        lease.renew(now);
        if (lease.expiryMicros < before || before <= now) {
            // The lease's entry may be too late now: it is at the extension that a new primary gave, or at the retry
            // time.
            expiries.enter(lease.expiry, lease.expiryMicros);
        }
        meters.renewed.increment();
        return lease.ttlSeconds;
    }

    @Override
    public synchronized boolean checkpointed(long id) {
        HeldLease lease = leases.get(id);
        return lease != null && (lease.checkpointSeconds > 0 || lease.checkpointsUnapplied > 0);
    }

    @Override
    public synchronized @Nullable Lease lookup(long id) {
        HeldLease lease = leases.get(id);
        return lease == null ? null : lease.asOf(nowMicros());
    }

    @Override
    public List<ByteString> keys(long id) {
        List<ByteString> keys = unorderedKeys(id);
        sort(keys);
        return keys;
    }

    @Override
    public synchronized List<ByteString> unorderedKeys(long id) {
        HeldLease lease = leases.get(id);
        return lease == null ? new ArrayList<>() : lease.keys();
    }

    /**
     * Sorts keys. Do not hold the table's lock, which every put with a lease needs: sorting 100,000 keys takes a tenth of a
     * second.
     */
    private static void sort(List<ByteString> keys) {
        keys.sort(ByteString.unsignedLexicographicalComparator());
    }

    @Override
    public synchronized List<Lease> leases() {
        long now = nowMicros();
        return leases.values().stream()
                .sorted(HeldLease::compareByExpiry)
                .map(lease -> lease.asOf(now))
                .toList();
    }

    @Override
    public synchronized void promote(long extendMillis) {
        long now = nowMicros();
        long extendMicros = extendMillis * 1000;
        primary = true;
        List<HeldLease> all = new ArrayList<>(leases.values());
        all.forEach(lease -> lease.restart(now, extendMicros));
        ExpirySpread.apply(all, now, extendMicros);
        all.forEach(lease -> schedule(lease, now));
    }

    @Override
    public synchronized void demote() {
        primary = false;
        for (HeldLease lease : leases.values()) {
            lease.expiryMicros = HeldLease.FOREVER;
            lease.checkpointsUnapplied = 0;
        }
        expiries.clear();
        checkpoints.clear();
    }

    @Override
    public synchronized boolean primary() {
        return primary;
    }

    @Override
    public synchronized List<Long> expired(int limit) {
        List<Long> found = new ArrayList<>();
        long now = nowMicros();
        while (found.size() < limit) {
            Long id = expiries.takeDue(now);
            if (id == null) {
                break;
            }
            HeldLease lease = leases.get(id);
            if (lease == null) {
                continue;
            }
            if (lease.expired(now)) {
                found.add(id);
                expiries.enter(lease.expiry, now + RETRY_MICROS);
            } else {
                expiries.enter(lease.expiry, lease.expiryMicros);
            }
        }
        return found;
    }

    @Override
    public synchronized List<Lease> checkpointsDue(int limit) {
        List<Lease> due = new ArrayList<>();
        long now = nowMicros();
        while (due.size() < limit) {
            Long id = checkpoints.takeDue(now);
            if (id == null) {
                break;
            }
            HeldLease lease = leases.get(id);
            if (lease == null || lease.expired(now)) {
                continue;
            }
            scheduleCheckpoint(lease, now);
            long remaining = -Math.floorDiv(now - lease.expiryMicros, MICROS_PER_SECOND);
            if (remaining < lease.ttlSeconds) {
                lease.checkpointsUnapplied++;
                due.add(new Lease(id, lease.ttlSeconds, remaining));
            }
        }
        return due;
    }

    private HeldLease held(long id) throws LeaseNotFoundException {
        HeldLease lease = leases.get(id);
        if (lease == null) {
            throw new LeaseNotFoundException();
        }
        return lease;
    }

    private void schedule(HeldLease lease, long now) {
        expiries.enter(lease.expiry, lease.expiryMicros);
        scheduleCheckpoint(lease, now);
    }

    /** Schedules a checkpoint only if a new primary would give the lease more time than one checkpoint interval. */
    private void scheduleCheckpoint(HeldLease lease, long now) {
        if (lease.startSeconds() > CHECKPOINT_SECONDS) {
            checkpoints.enter(lease.checkpoint, now + CHECKPOINT_SECONDS * MICROS_PER_SECOND);
        } else {
            checkpoints.remove(lease.checkpoint);
        }
    }

    private long nowMicros() {
        return Math.floorDiv(clock.nanos(), 1000);
    }
}
