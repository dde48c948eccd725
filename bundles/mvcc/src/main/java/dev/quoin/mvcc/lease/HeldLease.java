package dev.quoin.mvcc.lease;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.mvcc.Lease;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * One lease of the table, guarded by the table's lock.
 *
 * <p>Stored in the bucket {@code lease}: the key is the id as 8 bytes big-endian, the value a {@code leasepb.Lease} of id,
 * granted time to live and checkpointed remaining time, in seconds. The keys are not stored; they are found again from the
 * key-values.
 */
final class HeldLease {

    /** The expiry of a lease on a member that is not primary. */
    static final long FOREVER = Long.MAX_VALUE;

    private static final long MICROS_PER_SECOND = 1_000_000;

    final long id;
    final long ttlSeconds;
    final LeaseSchedule.Entry expiry;
    final LeaseSchedule.Entry checkpoint;

    /** Time left at the last applied checkpoint, or 0. Replicated: a renewal clears it only through the log. */
    long checkpointSeconds;

    /** Checkpoints that this primary has given out for the log, and has not seen applied. */
    int checkpointsUnapplied;

    long expiryMicros = FOREVER;

    /** Most leases have one key or none, and get an immutable set, which is much smaller. */
    private Set<ByteString> keys = Set.of();

    /** The most keys that the set has held: its table does not shrink. */
    private int keysMax;

    HeldLease(long id, long ttlSeconds, long checkpointSeconds) {
        this.id = id;
        this.ttlSeconds = ttlSeconds;
        this.checkpointSeconds = checkpointSeconds;
        this.expiry = new LeaseSchedule.Entry(id);
        this.checkpoint = new LeaseSchedule.Entry(id);
    }

    /** Orders leases by their expiry, and then by their IDs. */
    static int compareByExpiry(HeldLease one, HeldLease other) {
        return one.expiryMicros == other.expiryMicros
                ? Long.compare(one.id, other.id)
                : Long.compare(one.expiryMicros, other.expiryMicros);
    }

    /** Adds a key that is not attached. */
    void attach(ByteString key) {
        if (keys.isEmpty()) {
            keys = Set.of(key);
        } else {
            keys = keysMax == 1 ? new HashSet<>(keys) : keys;
            keys.add(key);
        }
        keysMax = Math.max(keysMax, keys.size());
    }

    /** Removes a key that is attached. */
    void detach(ByteString key) {
        if (keys.size() == 1) {
            keys = Set.of();
            keysMax = 0;
            return;
        }
        keys.remove(key);
        if (keys.size() < keysMax / 4) {
            keys = new HashSet<>(keys);
            keysMax = keys.size();
        }
    }

    /** Returns an unordered copy of the attached keys. */
    List<ByteString> keys() {
        return new ArrayList<>(keys);
    }

    /** Time that a new primary gives the lease. */
    long startSeconds() {
        return checkpointSeconds > 0 ? checkpointSeconds : ttlSeconds;
    }

    /** Gives the lease its full time to live from now on. */
    void renew(long nowMicros) {
        expiryMicros = nowMicros + ttlSeconds * MICROS_PER_SECOND;
    }

    /** Sets the expiry to {@link #startSeconds()} plus {@code extendMicros} from now. */
    void restart(long nowMicros, long extendMicros) {
        expiryMicros = nowMicros + extendMicros + startSeconds() * MICROS_PER_SECOND;
    }

    boolean expired(long nowMicros) {
        return expiryMicros <= nowMicros;
    }

    Lease asOf(long nowMicros) {
        long remaining = expiryMicros == FOREVER ? -1 : Math.floorDiv(expiryMicros - nowMicros, MICROS_PER_SECOND);
        return new Lease(id, ttlSeconds, remaining);
    }

    void store(StoreTxn txn) {
        byte[] value = dev.quoin.rpc.leasepb.Lease.newBuilder()
                .setID(id)
                .setTTL(ttlSeconds)
                .setRemainingTTL(checkpointSeconds)
                .build()
                .toByteArray();
        txn.put(Bucket.LEASE, storedKey(id), value);
    }

    static byte[] storedKey(long id) {
        return ByteBuffer.allocate(Long.BYTES).putLong(id).array();
    }
}
